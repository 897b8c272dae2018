/** The commands that continue a runbook from here, ready to be copied. */
import { formatAddress } from "../../base/address.ts";
import { typedWord } from "../typedWord.ts";
import { coveringRanges } from "../../observer/ranges.ts";
import { agentsToRead } from "../../unmix/checks.ts";
import type { Journal } from "../../unmix/journal.ts";
import type { Board } from "../../unmix/runbook.ts";

/** Returns "" when all steps are done. */
export function nextCommandsText(folder: string, journal: Journal, { steps, current, check }: Board): string {
  if (current === undefined) return "";
  const place = typedWord(folder);
  const isCut = (id: string): boolean => id === "isolate" || id === "cutRpc";
  const [first = "--from HOST:PORT", ...others] = placesToAsk(journal);
  const both = [first, ...others].join(" ");
  const { gossip = "", api = "" } = journal.readBy ?? {};
  const isApiOnly = api !== "" && journal.readBy?.gossip === undefined;
  const ranges = coveringRanges(agentsToRead(journal).map(({ ip }) => ip)).join(",") || "RANGE";
  const isReadAnywhere = !isCut(current.id) && check.missing.some((each) => each !== check.confirm);
  const isRing = journal.case.poolKind === "ring";
  const isApart = isRing || steps.some(({ step, state }) => isCut(step.id) && state !== "ahead");
  return [
    "",
    ...(isCut(current.id)
      ? [
          words(
            "To verify:      lanekeeper unmix verify",
            both,
            "--cidr",
            ranges,
            gossip,
            "--record",
            place,
            "--confirmed --send",
          ),
        ]
      : []),
    ...(check.confirm !== undefined ? [`When done:      lanekeeper unmix say ${place} done`] : []),
    ...(current.id === "lift" ? [`If they stay:   lanekeeper unmix say ${place} kept`] : []),
    isApiOnly
      ? words("To read again:  lanekeeper unmix next", place, api)
      : words(
          "To read again:  lanekeeper unmix next",
          place,
          isApart ? both : first,
          "--cidr",
          ranges,
          gossip,
          api,
        ),
    ...(isReadAnywhere
      ? [
          isRing
            ? `Or from files:  lanekeeper unmix next ${place} --from FILE --from FILE   with the member page of each side`
            : `Or from files:  lanekeeper unmix next ${place} --from AGENT=FILE   with what that agent's commands printed`,
          `If one is down: lanekeeper unmix say ${place} down --member AGENT   when it is stopped and stays so`,
        ]
      : []),
    "",
  ].join("\n");
}

function words(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" ");
}

/** One member of each side, because behind a cut neither knows about the other side. */
function placesToAsk(journal: Journal): string[] {
  const agents = agentsToRead(journal);
  return (["a", "b"] as const).flatMap((key) => {
    const here = agents.filter(({ side, ip }) => side === key && ip !== "");
    const agent = here.find(({ state }) => state === "alive") ?? here[0];
    return agent === undefined ? [] : [`--from ${typedWord(formatAddress(agent))}`];
  });
}
