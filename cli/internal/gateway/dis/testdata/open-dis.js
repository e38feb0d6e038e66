// Prints open-dis.hex, a PDU in each line: npm install open-dis@1.3.6 && node open-dis.js
const dis = require("open-dis");

for (const parameters of [0, 2]) {
  const pdu = new dis.EntityStatePdu();
  pdu.exerciseID = 1;
  pdu.forceId = 2;
  Object.assign(pdu.entityID, { site: 17, application: 23, entity: 42 + parameters });
  Object.assign(pdu.entityType, { entityKind: 1, domain: 2, country: 222, category: 1 });
  Object.assign(pdu.entityLocation, new dis.CoordinateConversion().getXYZfromLatLonAltDegrees({ lat: 36.6, lon: -121.9, alt: 3000 }));
  pdu.marking.setMarking("Bandit");
  pdu.numberOfArticulationParameters = parameters;
  for (let i = 0; i < parameters; i++) pdu.articulationParameters.push(new dis.ArticulationParameter());
  const buffer = new ArrayBuffer(1500);
  const out = new dis.OutputStream(buffer);
  pdu.encodeToBinary(out);
  console.log(Buffer.from(buffer, 0, out.currentPosition).toString("hex"));
}
