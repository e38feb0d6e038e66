// The pieces in which a version is restored.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pieces, plainLines, read, rescue, shipped } from "./yaml.js";

const choices = (version, file) => pieces(version, file).flatMap((piece) => piece.choices());

/** accepting takes the choices that have a label, until none is left. */
function accepting(label, version, file) {
  let text = file;
  for (let left = 500; left > 0; left--) {
    const choice = choices(version, text).find((choice) => label.test(choice.label));
    if (!choice) return text;
    text = choice.text();
  }
  assert.fail(`the choices do not end:\n${text}`);
}

test("what two writers add at one place is offered apart", () => {
  for (const [version, file, labels, both] of [
    [
      "p:\n  - {name: a, at: [1, 2]}\n",
      "p:\n  - {name: b, at: [3, 4]}\n",
      "Add a,Remove b",
      "p:\n  - {name: a, at: [1, 2]}\n  - {name: b, at: [3, 4]}\n",
    ],
    [
      "p:\n  - is: x\n    name: a\n",
      "p:\n- is: x\n  name: b\n",
      "Add a,Remove b",
      "p:\n- is: x\n  name: a\n- is: x\n  name: b\n",
    ],
    [
      "t:\n  # why\n  a:\n    parts: {}\n",
      "t: # all\n    b:\n      parts: {}\n",
      "Take t,Add comment,Add a,Remove b",
      "t: # all\n    # why\n    a:\n      parts: {}\n    b:\n      parts: {}\n",
    ],
    [
      "r:\n  - on: start\n    do: a\n",
      "r:\n  - on: start\n    do: b\n",
      "Add item,Remove item",
      "r:\n  - on: start\n    do: a\n  - on: start\n    do: b\n",
    ],
    ["params:\n  a: 1\n", "params: {b: 2} # c\n", "Add a,Remove b", "params: {b: 2, a: 1} # c\n"],
    ["t:\n  s: [a, c]\n", "t:\n  s: [a, b]\n", "Add c,Remove b", "t:\n  s: [a, c, b]\n"],
    [
      "p:\n  - {name: a}\n",
      "p:\n  - {name: b\n",
      "Add a,Remove b",
      "p:\n  - {name: a}\n  - {name: b\n",
    ],
    ["a: 1\n\nb: 2\n", "", "Add a,Add b", "a: 1\nb: 2\n"],
  ]) {
    assert.equal(String(choices(version, file).map(({ label }) => label)), labels);
    assert.equal(accepting(/^Add/, version, file), both);
  }
});

test("a value is taken without the others on its line", () => {
  const version = "p:\n  - {name: a, at: [1 km, 2 km]}\n";
  const file = "p:\n  - {name: a, side: red, at: [1 km, 5 km]}  # mine\n";
  assert.equal(accepting(/^Take at/, version, file), file.replace("5 km", "2 km"));
  assert.equal(accepting(/./, version, file), version);
});

test("all pieces together make the version, whatever lines the file lacks", () => {
  assert.equal(plainLines("a\r\nb\rc"), "a\nb\nc\n");
  for (const [name, text] of Object.entries(shipped)) {
    assert.deepEqual(pieces(text, text), [], name);
  }
  const lines = rescue.split(/(?<=\n)/);
  for (let i = 0; i < lines.length; i += 2) {
    const file = lines.toSpliced(i, 1 + (i % 3)).join("");
    assert.deepEqual(read(accepting(/./, rescue, file)), read(rescue), `line ${i + 1}`);
  }
});
