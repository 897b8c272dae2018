/** Whether the picture, the side bar and the numbers agree on each member, and whether every link is shown. */
import type { Truth } from "./case.ts";
import { colorOf, isAlarming, type Outputs } from "./said.ts";

export function pictureFailures(outputs: Outputs, truth: Truth): string[] {
  return [...dotFailures(outputs, truth), ...countFailures(outputs), ...linkFailures(outputs, truth)];
}

function dotFailures({ dots, memberRows }: Outputs, { victims, shows }: Truth): string[] {
  const unlike = dots.flatMap((dot) => {
    const row = memberRows.find(({ row }) => row === dot.row);
    // The side bar has one icon for the dot and its frame, and marks the other side of a merge.
    const mark = dot.mark === "alive" && isAlarming({ mark: dot.frame }) ? dot.frame : dot.mark;
    const agrees = row !== undefined && (colorOf(row) === colorOf({ mark }) || row.text === "other side");
    return agrees ? [] : `dot: ${dot.name} is ${mark}, but its row is ${row?.mark}`;
  });

  const green = dots.filter(({ mark, state }) => mark === "alive" && state !== "alive");
  const isUnmarked =
    shows === "failed client" &&
    !dots.some(({ datacenter, mark }) => victims.includes(datacenter) && mark !== "alive");
  return [
    ...unlike,
    ...green.map(({ name, state }) => `dot: ${name} is green, but ${state}`),
    ...(isUnmarked ? ["dot: the failed client has no mark"] : []),
  ];
}

function countFailures({ dots, counts, boxes, datacenterRows }: Outputs): string[] {
  // A hollow dot counts only by its word, such as "cut off".
  const words = dots.flatMap(({ mark, state, word }) => [
    ...(state === "alive" && mark !== "unknown" ? ["alive"] : []),
    ...(mark === "alive" ? [] : [word.replace("no peers", "without peers")]),
  ]);
  const counted = (word: string): number =>
    [
      ...(counts ?? "").matchAll(new RegExp(`(\\d+) (?:has |have )?${word}s?(?=$|, \\d|\\)| [·(])`, "g")),
    ].reduce((sum, [, count]) => sum + Number(count), 0);
  const miscounted = [...new Set(words)].filter(
    (word) => counts !== undefined && counted(word) !== words.filter((each) => each === word).length,
  );

  const unlike = datacenterRows.flatMap(({ datacenter, mark, text }) => {
    const [box, side] = boxes.filter((each) => each.datacenter === datacenter);
    if (box === undefined || side !== undefined) return [];
    const own = dots.filter((dot) => dot.datacenter === datacenter);
    return isBorneOut(text, box.text, own) && colorOf(box) === colorOf({ mark })
      ? []
      : `box: ${box.mark} "${box.text}", but row ${mark} "${text}"`;
  });
  return [...miscounted.map((word) => `numbers: "${counts ?? ""}" miscounts ${word}`), ...unlike];
}

/** A row says one thing. If that is a count, such as `2 failed` or `5 members`, the box has that many such dots. */
function isBorneOut(row: string, box: string, dots: Outputs["dots"]): boolean {
  if (box.startsWith("last known")) return row.startsWith("last known");

  const [, count, what = ""] = /^(\d+) (.+)$/.exec(row) ?? [];
  if (count === undefined) return row !== "" && !row.includes(" · ");
  const isCounted = ({ state, word }: Outputs["dots"][number]): boolean =>
    /^(member|server)s?$/.test(what) ? ["alive", "suspect", "leaving"].includes(state) : word === what;
  return dots.filter(isCounted).length === Number(count);
}

function linkFailures({ links, boxes, page }: Outputs, { victims, isCut, shows }: Truth): string[] {
  const inWan = links.filter(({ isWan }) => isWan);
  const count = new Set(inWan.flatMap(({ ends }) => ends)).size;
  const isDivided = new Set(boxes.map(({ datacenter }) => datacenter)).size < boxes.length;
  const green = inWan.filter(
    (link) => colorOf(link) === "green" && link.ends.some((end) => victims.includes(end)),
  );

  return [
    ...(isDivided || inWan.length === (count * (count - 1)) / 2 ? [] : ["link: some are missing"]),
    ...(isDivided && shows !== "merge" ? [`box: divided under "${page.text}"`] : []),
    ...(isCut === true ? green.map(({ ends }) => `link: ${ends.join("-")} is green, but cut`) : []),
  ];
}
