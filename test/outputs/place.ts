/** Whether all outputs blame the victim, or a link that ends there, and never a bystander. */
import type { Truth } from "./case.ts";
import { isAlarming, type Outputs } from "./said.ts";

export function placeFailures(outputs: Outputs, truth: Truth): string[] {
  const failures = {
    bystander: blamingBystanders(outputs, truth),
    "victim missing": missingVictim(outputs, truth),
  };
  return Object.entries(failures).flatMap(([rule, found]) =>
    found.length === 0 ? [] : `${rule}: ${found.join(", ")}`,
  );
}

function blamingBystanders(outputs: Outputs, { victims, bystanders, nearEnd }: Truth): string[] {
  const { boxes, dots, links, datacenterRows, linkRows } = outputs;
  const isBystander = (name: string): boolean => bystanders.includes(name);
  const blames = (text: string): boolean =>
    namedIn(text, bystanders).some((name) => name !== nearEnd || namedIn(text, victims).length === 0);
  const texts = { ...complaintsOf(outputs), "link rows": linkRows.map(({ text }) => text).join() };

  return [
    ...quoted(texts, blames),
    ...boxes
      .filter((box) => isAlarming(box) && isBystander(box.datacenter))
      .map(({ datacenter }) => `box ${datacenter}`),
    ...dots
      .filter((dot) => isBystander(dot.datacenter) && (isAlarming(dot) || isAlarming({ mark: dot.frame })))
      .map(({ name }) => `dot ${name}`),
    ...links
      .filter((link) => isAlarming(link) && link.ends.every(isBystander))
      .map(({ ends }) => `link ${ends.join("-")}`),
    ...datacenterRows
      .filter((row) => isAlarming(row) && isBystander(row.datacenter))
      .map(({ datacenter }) => `row ${datacenter}`),
  ];
}

/** Where there is a choice of datacenters, a settled fault has its place in every output. */
function missingVictim(outputs: Outputs, { victims, bystanders, shows, isOneClient }: Truth): string[] {
  if (shows === undefined || victims.length === 0 || bystanders.length === 0) return [];
  const { boxes, links, datacenterRows, linkRows } = outputs;
  const namesVictim = (text: string): boolean => namedIn(text, victims).length > 0;
  const missing = quoted(complaintsOf(outputs), (text) => !namesVictim(text));
  if (isOneClient === true) return missing;

  const isInPicture =
    boxes.some((box) => isAlarming(box) && namesVictim(box.datacenter)) ||
    links.some((link) => isAlarming(link) && link.ends.some(namesVictim));
  const isInRows =
    datacenterRows.some((row) => isAlarming(row) && namesVictim(row.datacenter)) ||
    linkRows.some((row) => isAlarming(row) && namesVictim(row.text));
  return [...missing, ...(isInPicture ? [] : ["picture"]), ...(isInRows ? [] : ["side bar's rows"])];
}

/** The texts that say what is wrong, by output. An all-clear may name any datacenter. */
function complaintsOf({
  alarms,
  check,
  json,
  metrics,
  page,
  clusterRow,
  statusBar,
}: Outputs): Record<string, string> {
  const { status, headline } = json.cluster.assessment;
  const isTrouble = status === "error" || status === "warning";
  const printed = /^\[(?:FAIL|WARN)\] (.*)/.exec(check?.text ?? "")?.[1];
  // An outage's page begins with its label. Its sentence may also name who has noticed.
  const paged = alarms.onTrouble.map(({ text }) => text.split(". ")[0]).join();
  return {
    ...(paged !== "" && { webhook: paged }),
    ...(alarms.notifications.length > 0 && { notification: alarms.notifications.join() }),
    ...(printed !== undefined && { "check-pool": printed }),
    ...(isTrouble && { JSON: headline, metrics: metrics.flatMap(({ places }) => places).join() }),
    ...((isTrouble || isAlarming(page)) && { page: page.text }),
    ...((isTrouble || isAlarming(clusterRow)) && { "side bar": clusterRow.text }),
    ...((isTrouble || isAlarming(statusBar)) && { "status bar": statusBar.text }),
  };
}

/** A member's name, such as `ams-server-1`, names its datacenter too. */
function namedIn(text: string, datacenters: readonly string[]): string[] {
  const words = text.split(/\W+/);
  return datacenters.filter((name) => words.includes(name));
}

/** Each wrong text once, after the outputs that have it. */
function quoted(texts: Record<string, string>, isWrong: (text: string) => boolean): string[] {
  return [...new Set(Object.values(texts))].filter(isWrong).map((text) => {
    const outputs = Object.keys(texts).filter((output) => texts[output] === text);
    return `${outputs.join("+")} "${text}"`;
  });
}
