import type { Objection } from "./panel";

/** commaInNumber matches a comma between two runs of digits that could be one number. */
const commaInNumber = /(?<![\w.])(\d+),(\d+)(?![\d.])/g;
const thousandsComma = /(?<=(?<![\w.])[1-9]\d{0,2}(?:,\d{3})*),(?=\d{3}(?!\d))/g;
const plainList = /^\[?\d+(,\d+){2,}\]?$/;

/** commaQuestion asks what a text such as "0,5 km, 2 km" means, before it is read as a list. */
export function commaQuestion(text: string): Objection | undefined {
  if (plainList.test(text) || /["']/.test(text)) return undefined;
  const asDecimals = text.replace(commaInNumber, "$1.$2");
  const asThousands = text.replace(thousandsComma, "");
  const asNumbers = [asDecimals, asThousands].filter((reading) => reading !== text);
  if (!asNumbers.length) return undefined;
  return {
    text: "Is that a decimal comma? Numbers take a point, and a comma separates values.",
    choices: [...asNumbers, text.replace(/,(?=\d)/g, ", ")],
  };
}
