/** A new environment usually begins as a copy of another. This finds the join values that it has kept. */
import { parseIp } from "../../base/address.ts";
import { withoutPort } from "../../base/hostPort.ts";
import { looksLikeAutoJoin, readAutoJoin } from "../model/autoJoin.ts";
import { isAnsweredNearby, isLoopbackHost, isShortName } from "../model/host.ts";
import { isPlaceholderAddress } from "../model/placeholder.ts";
import {
  areCounterparts,
  environmentOf,
  environmentOfPath,
  isTelling,
  withoutEnvironment,
} from "./counterparts.ts";
import { linksAfter, type ChainLink } from "./referenceChains.ts";
import type { StatedValue } from "./statements.ts";

export interface KeptValue {
  readonly own: ChainLink;
  readonly value: StatedValue;
  /** The same variable of the environment that was copied. */
  readonly original: ChainLink;
}

/** One value for each variable of a new environment, however many files set it. */
export function keptValues(joins: readonly ChainLink[], isNew: (link: ChainLink) => boolean): KeptValue[] {
  const old = Map.groupBy(
    joins.filter((link) => !isNew(link)),
    ({ name }) => withoutEnvironment(name),
  );

  const namesakesOf = ({ name }: ChainLink): readonly ChainLink[] => old.get(withoutEnvironment(name)) ?? [];

  const kept = [...Map.groupBy(joins.filter(isNew), joinOf).values()].flatMap((ofJoin) => {
    // With `tag_value=${team}-${stage}`, one value of its own is enough. In a list, each address counts.
    const hasOwnPart = ofJoin.some((own) =>
      literalsOf(own).some((value) => !namesakesOf(own).some((other) => says(other, value))),
    );
    return ofJoin.flatMap((own) =>
      literalsOf(own)
        .filter((value) => isSeed(value, own) || (!hasOwnPart && isTag(value, own)))
        .flatMap((value) => {
          const original = namesakesOf(own).find((other) => says(other, value) && mayBeOriginal(other, own));
          return original === undefined ? [] : [{ own, value, original }];
        })
        .slice(0, 1),
    );
  });

  const byName = Map.groupBy(kept, ({ own }) => `${environmentOf(own)} ${own.name}`);
  return [...byName.values()].flatMap((same) => same.slice(0, 1));
}

/** Equal for the values that one environment gives to one join setting. */
function joinOf(link: ChainLink): string {
  const { source, statement } = linksAfter(link).at(-1) ?? link;
  return [environmentOfPath(link.source.path) ?? environmentOf(link), source.path, statement.span.start].join(
    "\n",
  );
}

/** Outside of any environment, a Terraform variable's default is only what all of them start from. */
function mayBeOriginal(other: ChainLink, own: ChainLink): boolean {
  const isDefault = environmentOf(other) === undefined && other.statement.within.includes("variable");
  return !isDefault && areCounterparts(own, other);
}

function literalsOf({ statement }: ChainLink): StatedValue[] {
  return statement.values.filter((value) => isTelling(value) && !value.isComputed);
}

function says({ statement }: ChainLink, { text }: StatedValue): boolean {
  return statement.values.some((value) => meaningOf(value.text) === meaningOf(text));
}

/** The order of a selector's words doesn't matter. */
function meaningOf(text: string): string {
  return looksLikeAutoJoin(text) ? text.split(/\s+/).sort().join(" ") : text;
}

/** A whole entry of a join list, which means the same machines in every environment. */
function isSeed({ text }: StatedValue, { name, next }: ChainLink): boolean {
  if (looksLikeAutoJoin(text)) return /tag|label/.test(text) && readAutoJoin(text).provider !== "k8s";
  const host = withoutPort(text).replace(/^dns\w*\+/, "");
  if (parseIp(host).ok) return !isLoopbackHost(host);

  const isList = next === undefined || /seed|peer|server/.test(name);
  const isName = /^[\w.-]+\.[a-z]+$/i.test(host) && !isShortName(host) && !isAnsweredNearby(host);
  return isList && isName && !isPlaceholderAddress(host);
}

/** These go into an auto-join string too, and don't tell clusters apart. */
const BESIDE_TAG = /key|tag_name|provider|region|zone|type|version|secret|token|role/;

function isTag({ text }: StatedValue, link: ChainLink): boolean {
  const isOfAutoJoin = [link, ...linksAfter(link)].some(
    ({ statement: { name, values } }) =>
      name.includes("tag") || values.some((each) => /provider=/.test(each.text)),
  );
  return isOfAutoJoin && /^[\w-]+$/.test(text) && !BESIDE_TAG.test(link.name);
}
