// Edits of YAML text, which need no browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  allFollowed,
  commaQuestion,
  edited,
  hostile,
  read,
  rescue,
  shipped,
  Source,
  variants,
  walk,
  written,
} from "./yaml.js";

const after = (text, ...edits) => edited(new Source(text), edits).text;
const at = (value, path) => path.reduce((parent, key) => parent[key], value);
/** some spreads about so many over a list. With SIMNODE_SLOW_TESTS it is the whole list. */
const some = (list, count) =>
  list.filter((_, i) => process.env.SIMNODE_SLOW_TESTS || i % Math.ceil(list.length / count) === 0);

test("an edit changes only what it must, in the style of its neighbours", () => {
  const cases = [
    ["a: 1   # c\n", { set: ["a"], to: "2" }, "a: 2   # c\n"],
    ["a: 'x'\nb: \"y\"\n", { set: [], to: { a: "it's", b: "z" } }, "a: 'it''s'\nb: \"z\"\n"],
    ["a:  # c\nb: 1\n", { set: ["a"], to: "2" }, "a: 2  # c\nb: 1\n"],
    [
      "areas:  # c\nb: 1\n",
      { set: ["areas", "x"], to: { r: "1" } },
      "areas:  # c\n  x: {r: 1}\nb: 1\n",
    ],
    [
      "templates:\n    a: {} # c\n",
      { set: ["templates", "a", "parts", "m", "is"], to: "mover" },
      "templates:\n    a: # c\n        parts:\n            m: {is: mover}\n",
    ],
    [
      "end: 1 h\n\n# all\nplatforms: []\n",
      { set: ["templates", "a"], to: {} },
      "end: 1 h\n\ntemplates:\n  a: {}\n\n# all\nplatforms: []\n",
    ],
    [
      "# nothing yet\n",
      { append: ["platforms"], value: { template: "a" } },
      "# nothing yet\nplatforms:\n  - {template: a}\n",
    ],
    [
      "l:\n- a: 1\n  b: [1]\n# c\nm: 1",
      { append: ["l"], value: { a: "2", b: ["3"] } },
      "l:\n- a: 1\n  b: [1]\n- a: 2\n  b: [3]\n# c\nm: 1",
    ],
    [
      "l:\r\n  - { a: 1 }",
      { append: ["l"], value: { a: "2" } },
      "l:\r\n  - { a: 1 }\r\n  - { a: 2 }",
    ],
    ["l:\r  - 1\r", { append: ["l"], value: "2" }, "l:\r  - 1\r  - 2\r"],
    ["l:\r\r\n  - 1\r\r\n", { append: ["l"], value: "2" }, "l:\r\r\n  - 1\r\r\n  - 2\r\r\n"],
    [
      "```yaml\nl:\n\u00a0\u00a0a:\u00a01\n```\n",
      { set: ["l", "a"], to: "2" },
      "```yaml\nl:\n\u00a0\u00a0a:\u00a02\n```\n",
    ],
    [
      "l: [\n  1, # one\n  2 # two\n]\n",
      { append: ["l"], value: "3" },
      "l: [\n  1, # one\n  2, # two\n  3\n]\n",
    ],
    ["l: [\n  1, # one\n  2 # two\n]\n", { remove: ["l", 1] }, "l: [\n  1 # one\n]\n"],
    [
      "l:\n  # one\n  - 1 # 1\n  # two\n  - 2 # 2\n  # end\n",
      { remove: ["l", 0] },
      "l:\n  # two\n  - 2 # 2\n  # end\n",
    ],
    [
      "l:\n  - 1\n\n  # all below\n\n  # - 0\n  # two,\n  # really\n  - 2\n  - 3\n",
      { remove: ["l", 1] },
      "l:\n  - 1\n\n  # all below\n\n  # - 0\n  - 3\n",
    ],
    ["l:\r\n# one\r\n- 1\r\nm: 1\r\n", { remove: ["l", 0] }, "l: []\r\nm: 1\r\n"],
    ["l: [\n  # one\n  1,\n  2\n]\n", { remove: ["l", 0] }, "l: [\n  2\n]\n"],
    ["l: [1, # one\n  2] # all\n", { remove: ["l", 0] }, "l: [\n  2] # all\n"],
    ["m:\n  # one\n  a: 1\n  b: 2\n", { remove: ["m", "a"] }, "m:\n  b: 2\n"],
    ["# The file\na: 1\nb: 2\n", { remove: ["a"] }, "# The file\nb: 2\n"],
    ["l:\n  # one\n  - 1\n", { insert: ["l", 0], value: "0" }, "l:\n  - 0\n  # one\n  - 1\n"],
    [
      "l:\n  - a # 1\n  - b # 2\n  - c # 3\n  - d # 4\n",
      { set: ["l"], to: ["b", "d", "e"] },
      "l:\n  - b # 2\n  - d # 4\n  - e\n",
    ],
    ["l:\n  - a # 1\n  - b # 2\n", { set: ["l"], to: ["b", "c"] }, "l:\n  - b # 2\n  - c\n"],
    [
      "at:\n  - 0 m # x\n  - 5 m # y\n",
      { set: ["at"], to: ["5 m", "7 m"] },
      "at:\n  - 5 m # x\n  - 7 m # y\n",
    ],
    ["l: # c\n  - 1\nm: 1\n", { remove: ["l", 0] }, "l: [] # c\nm: 1\n"],
    ["- a: 1 # c\n  b: 2\n", { remove: [0, "a"] }, "- b: 2\n"],
    ["a: 1\n\nb:\n  c: 1\n  # d\n\ne: 1\n", { remove: ["b"] }, "a: 1\n\ne: 1\n"],
    [
      "l:\n  - a # 1\n  - b # 2\n  - c # 3\n",
      { set: ["l"], to: ["a", "c"] },
      "l:\n  - a # 1\n  - c # 3\n",
    ],
    [
      "r:\n  do: go() # c\n",
      { set: ["r", "do"], to: "a()\nb()\n" },
      "r:\n  do: | # c\n    a()\n    b()\n",
    ],
    [
      "do: |\n      a()\n      b()\nx: 1\n",
      { set: ["do"], to: "a()\nc()\n" },
      "do: |\n      a()\n      c()\nx: 1\n",
    ],
    [
      "a: {10: x, 2: y}\n",
      { set: ["a", "__proto__"], to: "z" },
      "a: {10: x, 2: y, __proto__: z}\n",
    ],
    ["a : &x 1 # c\n", { rename: ["a"], to: "b: c" }, '"b: c" : &x 1 # c\n'],
    ["a: &x {k: 1}\nb: *x\n", { set: ["a", "k"], to: "2" }, "a: &x {k: 2}\nb: *x\n"],
    [
      "a: &x {k: 1, l: 1}\nb: {c: *x}\n",
      { set: ["b", "c", "k"], to: "2" },
      "a: &x {k: 1, l: 1}\nb: {c: {k: 2, l: 1}}\n",
    ],
    [
      "a: &x {k: {l: 1}}\nb: {<<: *x}\n",
      { set: ["b", "k", "l"], to: "2" },
      "a: &x {k: {l: 1}}\nb: {<<: *x, k: {l: 2}}\n",
    ],
    [
      "a: &x {k: 1, l: 1}\nb:\n  <<: *x\n  k: 2\n  m: 3 # c\n",
      { remove: ["b", "k"] },
      "a: &x {k: 1, l: 1}\nb:\n  l: 1\n  m: 3 # c\n",
    ],
    [
      "r: # c\n- a\nx: 1\n",
      { source: ["r"], to: "# d\n- b # e\n# f" },
      "r: # c\n# d\n- b # e\n# f\nx: 1\n",
    ],
    [
      "t:\n  a: {}\n",
      { source: ["t", "a", "rules"], to: "- do: |\n    a\n" },
      "t:\n  a:\n    rules:\n      - do: |\n          a\n",
    ],
    ["a: [\r\n", { source: [], to: "a: []\n" }, "a: []\r\n"],
    [
      "a: 1\nb: 1\r\nc: 1\nd: 1\n",
      { source: [], to: "a: 1\nb: 1\nc: 1\nd: 2\n" },
      "a: 1\nb: 1\r\nc: 1\nd: 2\n",
    ],
    ["a: 1\rb: 1\r", { source: [], to: "a: 2\nb: 1\nc: 1\n" }, "a: 2\rb: 1\rc: 1\r"],
  ];
  assert.deepEqual(
    cases.map(([text, edit]) => [text, edit, after(text, edit)]),
    cases,
  );
});

test("what would damage the file is refused with its cause", () => {
  const bomb = Array.from(
    { length: 40 },
    (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]\n`,
  ).join("");
  for (const [text, edit, cause] of [
    ["a: &x 1\nb: *x\n", { remove: ["a"] }, /uses this value elsewhere, as \*x/],
    ["a: 1\nb: 2\n", { rename: ["a"], to: "b" }, /"b" is in use/],
    ["a: 1\n", { append: ["a"], value: "1" }, /no place for a/],
    ["a: [1]\n", { source: ["a"], to: "- 1\n- {" }, /Line 2/],
    ["a: 1\na: 2\n", { remove: ["a"] }, /Line 2: Map keys must be unique/],
    ["a:\n\tb: 1\n", { remove: ["a"] }, /Line 2: Tabs/],
    ["a: 1\n---\nb: 1\n", { remove: ["a"] }, /Line 2: .*multiple documents/],
    ["platforms:\n- a\n- b\n- {c\n- d\n", { remove: ["platforms"] }, /Line [45]/],
    ["a: &x [*x]\n", { remove: ["a"] }, /no anchor/],
    [`a0: &a0 x\n${bomb}`, { remove: ["a0"] }, /a million values/],
  ])
    assert.throws(() => after(text, edit), cause);
});

test("every file is changed in one line, and changed back byte for byte", () => {
  for (const [name, text] of Object.entries({ ...shipped, ...variants })) {
    const source = new Source(text);
    assert.deepEqual(source.root.value, read(name in variants ? rescue : text), name);
    for (const [path, value] of some(walk(source.root.value), name in variants ? 25 : 6)) {
      const [node, where] = [source.along(path)[path.length], `${name}: ${path.join(".")}`];
      if (!node || node.style === "*") continue;
      const [pairs, key] = [[], path.at(-1)];
      if (typeof key === "string")
        pairs.push([
          { rename: path, to: "fresh" },
          { rename: path.with(-1, "fresh"), to: key },
        ]);
      if (Array.isArray(value))
        pairs.push([{ append: path, value: "new" }, { remove: [...path, value.length] }]);
      else if (typeof value === "object")
        pairs.push([{ set: [...path, "new"], to: "1" }, { remove: [...path, "new"] }]);
      else if (!text.slice(node.from, node.end).includes("\n"))
        pairs.push([
          { set: path, to: "new" },
          { set: path, to: value },
        ]);
      for (const [edit, inverse] of name === "anchors" && path.length > 2
        ? pairs.slice(-1)
        : pairs) {
        const changed = edited(source, [edit]);
        const lines = new Set(changed.text.split(/,?\r?\n/));
        assert.ok(
          changed.text !== text &&
            text.split(/,?\r?\n/).filter((line) => !lines.has(line)).length <= 1,
          where,
        );
        assert.equal(edited(changed, [inverse]).text, text, where);
      }
      if (
        name === "anchors" ||
        !/^\w/.test(text.slice(source.lineStart(node.start)).replace(/^[ -]*/, "")) ||
        /^[{]/.test(text)
      )
        continue;
      const yaml = written(source, path);
      assert.deepEqual(read(yaml), value, where);
      assert.deepEqual(
        edited(source, [{ source: path, to: `${yaml}\n` }]).root.value,
        source.root.value,
        where,
      );
    }
  }
});

test("hostile texts stay texts, as values and as keys, in every style", () => {
  for (const text of hostile) {
    const edits = [
      { set: ["a"], to: text },
      { set: ["b"], to: text },
      { set: ["c", text], to: [text] },
      { rename: ["d", "k"], to: text },
    ];
    const result = new Source(after("a: x\nb: 'x'\nc: {k: x}\nd:\n  k: x\n", ...edits));
    assert.deepEqual(result.root.value, {
      a: text,
      b: text,
      c: { k: "x", [text]: [text] },
      d: { [text]: "x" },
    });
  }
});

test("random edits do what they do to plain values", () => {
  const seeds = process.env.SIMNODE_SLOW_TESTS ? 25 : 1;
  const commented = variants["block style"].replace(
    /\n/g,
    (_, i) => ["\n", " # c\n", "\n# d\n", "\n\n"][i % 4],
  );
  const texts = [rescue, commented, ...Object.values(variants)];
  for (let seed = 0; seed < seeds * texts.length; seed++) {
    let state = seed + 1;
    const pick = (list) => {
      state = (state * 48271) % 2147483647;
      return list[state % list.length];
    };
    const fresh = (depth) =>
      pick([
        () => pick(hostile),
        () => "1 km",
        () => null,
        () => ({}),
        () => [],
        ...(depth
          ? [
              () => [fresh(depth - 1), fresh(depth - 1)],
              () => ({ k: fresh(depth - 1), l: fresh(depth - 1) }),
            ]
          : []),
      ])();
    let source = new Source(texts[seed % texts.length]);
    for (let step = 0; step < 25; step++) {
      const [model, edits] = [JSON.parse(JSON.stringify(source.root.value)), []];
      for (let count = pick([1, 1, 3]); count > 0 && walk(model).length; count--) {
        const [[path, old], value, name] = [pick(walk(model)), fresh(2), `n${step}_${count}`];
        const [parent, key, copy] = [
          at(model, path.slice(0, -1)),
          path.at(-1),
          structuredClone(value),
        ];
        const inList = Array.isArray(parent);
        const [edit, act] = pick([
          [{ set: path, to: value }, () => Object.assign(parent, { [key]: copy })],
          [
            { source: path, to: JSON.stringify(value === "" ? null : value, null, 1) },
            () => Object.assign(parent, { [key]: copy }),
          ],
          [{ remove: path }, () => (inList ? parent.splice(key, 1) : delete parent[key])],
          ...(inList
            ? [
                [{ insert: path, value }, () => parent.splice(key, 0, copy)],
                [{ append: path.slice(0, -1), value }, () => parent.push(copy)],
              ]
            : [
                [
                  { rename: path, to: name },
                  () => delete Object.assign(parent, { [name]: old })[key],
                ],
                [
                  { set: path.with(-1, name), to: value },
                  () => Object.assign(parent, { [name]: copy }),
                ],
              ]),
        ]);
        // A change of an anchored value is meant to reach its aliases, which the plain model does not know.
        if (
          source.text.includes("&half") &&
          /^areas(,box|,north_half|$)|^templates(,drone(,extends)?)?$/.test(path.join())
        )
          continue;
        edits.push(edit);
        act();
      }
      const where = `seed ${seed}: ${JSON.stringify(edits)} on\n${source.text}`;
      assert.doesNotThrow(() => {
        source = edited(source, edits);
      }, where);
      assert.deepEqual(read(source.text), model, where);
    }
  }
});

test("many of 10,000 platforms are changed at once, and only those are read again", () => {
  const entries = (x) =>
    Array.from({ length: 10_000 }, (_, i) => `  - {name: p${i}, x: ${x(i)}}\n`).join("");
  const source = new Source(`platforms:\n${entries(() => 1)}end: 1 h\n`);
  const result = edited(
    source,
    Array.from({ length: 500 }, (_, i) => ({ set: ["platforms", i * 20, "x"], to: "22" })),
  );
  assert.equal(result.text, `platforms:\n${entries((i) => (i % 20 ? 1 : 22))}end: 1 h\n`);
  assert.equal(result.root.value.platforms[9999], source.root.value.platforms[9999]);
});

test("an entry of platforms on one line reads as it does in any other list", () => {
  let state = 1;
  const pick = (list) => {
    state = (state * 48271) % 2147483647;
    return list[state % list.length];
  };
  const words = [
    "a",
    "b",
    "c",
    "1 km",
    "-2.5",
    "10",
    "2",
    "a  b",
    "-",
    "- a",
    "a -b",
    "null",
    "NULL",
    "...",
    "---",
    "__proto__",
    "a:b",
    "",
  ];
  const several = (make) =>
    Array.from({ length: pick([0, 1, 2, 2, 3]) }, make).join(pick([", ", ", ", ",", " , "])) +
    pick(["", "", "", ","]);
  const mapping = (depth) =>
    `{${several(() => pick(words) + pick([": ", ": ", ": ", ":", " : "]) + value(depth + 1))}}`;
  const value = (depth) =>
    depth > 2 || pick([0, 1, 1])
      ? pick(words)
      : pick([0, 1])
        ? mapping(depth)
        : `[${several(() => value(depth + 1))}]`;
  const places = ({ start, lead, from, end, style, value, members }) => [
    start,
    lead,
    from,
    end,
    style,
    value,
    members().map(places),
  ];
  let valid = 0;
  for (let i = 0; i < 1000; i++) {
    const list = `:\n  - {}\n  - ${mapping(0)}${pick(["", " ", "\r", "\n"])}\n`;
    const [quick, usual] = ["platforms", "something"].map((key) => new Source(key + list));
    assert.equal(!quick.broken, !usual.broken, list);
    if (usual.broken) continue;
    assert.deepEqual(places(quick.root.members()[0]), places(usual.root.members()[0]), list);
    valid++;
  }
  assert.ok(valid > 300);
});

test("a copy keeps comments and values, and defines no anchor again", () => {
  for (const [original, copy] of [
    ["\n    vars: {load: &x 5} # a &b", "\n    vars: {load: 5} # a &b"],
    ["\n    vars: &x\n      if: a && b", "\n    vars:\n      if: a && b"],
    ["\n    - &x\n      k: [&y 1, *y, '&z']", "\n    -\n      k: [1, *y, '&z']"],
    [" &x {k: 1}", " {k: 1}"],
    [" [&x 1, *x, &x 2]", " [1, 1, 2]"],
  ]) {
    const got = after(`t:\n  a:${original}\nuse: *x\n`, { copy: ["t", "a"], to: ["t", "b"] });
    assert.equal(got, `t:\n  a:${original}\n  b:${copy}\nuse: *x\n`);
  }
});

test("typed YAML of any style leaves the comment beside its key", () => {
  for (const old of ["\n  - a", "\n    - a", "\n    [a]"]) {
    for (const to of ["[b]", "[b] # mine", "[\nb\n]", "- b", "b", "|\n  b\n", "{b: c}"]) {
      const got = after(`t:\n  rules:  # agreed${old}\nx: 1\n`, { source: ["t", "rules"], to });
      assert.match(got, /^ {2}rules: {2}# agreed$/m);
      assert.deepEqual(read(got), { t: { rules: read(to) }, x: "1" });
    }
  }
});

test("lines inside brackets and quotes need no indentation", () => {
  for (const [text, path] of [
    ["platforms: [\n{at: old}\n]\nend: 1 h\n", ["platforms", 0, "at"]],
    ["platforms:\n  - {}\n  - {name: a, # c\nat: old}\n  - {}\n", ["platforms", 1, "at"]],
    ["t:\n  a: {b: [\n1,\n]\n}\n  c: |\n    [\n  d: old\n", ["t", "d"]],
    ['t:\n  doc: "a\nb"\n  d: old\n', ["t", "d"]],
  ]) {
    assert.equal(after(text, { set: path, to: "new" }), text.replace("old", "new"));
  }
  assert.match(new Source("a: [\nb: 1\nc: 2\n").broken, /Line 2: a \{ or \[ is not closed/);
});

test("a file with only comments is blank, and a broken file is not", () => {
  for (const text of ["", " \n", "# Study", "# a\r\n\r\n  # b\r\n", "---\n# a\n"]) {
    assert.equal(new Source(text).blank, true, text);
  }
  for (const text of ["# a\nend: 1 h", "["]) assert.equal(new Source(text).blank, false, text);
});

test("paths follow their entries, and never slip to others", () => {
  const [a, b, c, z] = ["a", "b", "c", "z"].map((name) => ({ name, at: name }));
  const [one, two, three] = ["1", "2", "3"].map((at) => ({ template: "boat", at }));
  for (const [change, before, platforms, want] of [
    ["inserted", [a, b, c], [z, a, b, c], [2, 3]],
    ["removed", [a, b, c], [a, c], [1]],
    ["replaced", [a, b, c], [a, z, c], [2]],
    ["reordered and moved", [a, b, c], [c, a, { ...b, at: "9" }], [2, 0]],
    ["renamed", [a, b, c], [z, a, { ...b, name: "d" }, c], [2, 3]],
    ["all removed", [a, b, c], undefined, []],
    ["twins moved", [one, one, one, one], [one, two, three, one], [1, 2]],
    ["one removed, another added", [a, one, two], [a, two, three], [1]],
  ]) {
    const paths = [1, 2].map((index) => ["platforms", index]);
    const got = allFollowed(paths, { platforms: before }, { platforms }).map(([, index]) => index);
    assert.deepEqual({ change, indexes: got }, { change, indexes: want });
  }
});

test("a comma inside a number is questioned, and the answers are not", () => {
  for (const [text, want] of [
    ["0,5 km, 2 km", ["0.5 km, 2 km", "0, 5 km, 2 km"]],
    ["[1 km, -2,25km]", ["[1 km, -2.25km]", "[1 km, -2, 25km]"]],
    ["1,500 m, 0 m", ["1.500 m, 0 m", "1500 m, 0 m", "1, 500 m, 0 m"]],
    ["1 km,2 km", []],
    ["0.5,2.5", []],
    ["1,2,3", []],
    ["boat1,2", []],
  ]) {
    assert.deepEqual(commaQuestion(text)?.choices ?? [], want);
    for (const choice of want) assert.equal(commaQuestion(choice), undefined);
  }
});
