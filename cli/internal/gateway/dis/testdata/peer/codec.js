// Reads a JSON list, and prints another: open-dis makes hexadecimal PDUs of objects, and the reverse.
const dis = require("open-dis");

function assign(target, fields) {
  for (const [name, value] of Object.entries(fields)) {
    if (!(name in target)) throw new Error(`open-dis has no field ${name}`);
    if (typeof value === "object") assign(target[name], value);
    else target[name] = value;
  }
}

function encode({ type, damage, hasLength, fields }) {
  const pdu = new dis[type]();
  assign(pdu, fields);
  if (damage) pdu.setEntityAppearance_damage(damage);
  for (let i = 0; i < pdu.numberOfArticulationParameters; i++) pdu.articulationParameters.push(new dis.ArticulationParameter());
  const bytes = () => {
    const out = new dis.OutputStream(new ArrayBuffer(1500));
    pdu.encodeToBinary(out);
    return Buffer.from(out.toByteArray());
  };
  if (hasLength) pdu.pduLength = bytes().length;
  return bytes().toString("hex");
}

function decode(hex) {
  const pdu = new dis.EntityStatePdu();
  pdu.initFromBinary(new dis.InputStream(Uint8Array.from(Buffer.from(hex, "hex")).buffer));
  return { ...pdu, damage: pdu.getEntityAppearance_damage(), name: pdu.marking.getMarking().replace(/\0+$/, "") };
}

const list = JSON.parse(require("node:fs").readFileSync(0, "utf8"));
console.log(JSON.stringify(list.map((x) => (typeof x === "string" ? decode(x) : encode(x)))));
