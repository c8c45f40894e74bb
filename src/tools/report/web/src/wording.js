// Rewords stored texts where the page shows them. The results keep them, because fingerprints and users' tests depend on them.

const QUANTITY = /(^|[ (])(\d+(?:\.\d+)?) ?([num]?s|min|h|[kMGT]?bps|[kMG]?B|[KMG]iB)(?=$|[ ,;:)]|\.(?!\w))/g;

/** Writes `500us` as `500 µs`, like the page's own quantities. Code between backticks stays as it must be typed. */
export const withUnits = (text) => text.split(/(`[^`]*`)/)
  .map((part, i) => (i % 2 ? part : part.replace(QUANTITY, (_, before, number, unit) => `${before}${number} ${unit.replace("us", "µs")}`))).join("");

/** For a sentence that a user's component may have written: only the symbol of a formatted duration changes. */
export const withMicro = (text) => text.replace(/(\d) us(?![\w-])/g, "$1 µs");

/** The `reason` of an award (protocols/auction/selling/announcements.cpp). Any other text is returned as it is. */
export function awardReason(reason) {
  const found = reason.match(/^(?:a score of (\S+) for )?(.+) before (.+) of (\S+), the best of (\d+) others$/);
  if (!found) return reason.replace(/^the only bid that can be considered, for /, "the only remaining bid: ");
  const [, score, price, rivalsValue, rival, others] = found;
  return `chosen from ${Number(others) + 1} remaining bids: ${score ? `score ${score} at ` : ""}${price}; the best rival was ${rival} with ${rivalsValue}`;
}
