/** GM501: a provider string that finds more machines than those of one pool. */
import { listed, msg, t } from "../../base/message.ts";
import { setValue } from "../fixes/edits.ts";
import type { GossipProduct } from "../model/agent.ts";
import { isKnownProvider, missingSelectors, type AutoJoin } from "../model/autoJoin.ts";
import type { Join } from "../model/join.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";

export const autoJoinUnfiltered: Rule = {
  code: "GM501",
  id: "auto-join-unfiltered",
  summary: msg`An auto-join string has no filter, or can't work`,
  severity: "error",
  scope: "agent",
  *check({ joins, product }, texts) {
    for (const join of joins) {
      if (join.target.kind === "autoJoin") yield* reportsOf(join, join.target.autoJoin, product, texts);
    }
  },
};

function* reportsOf(
  join: Join,
  autoJoin: AutoJoin,
  product: GossipProduct,
  texts: Texts,
): Iterable<RuleReport> {
  const { provider, repeated, values } = autoJoin;
  // A placeholder in a value hides only that value, but a bare placeholder may expand to the whole filter.
  if (values.keys().some((key) => !/^[a-z0-9_]+$/i.test(key)) || hasPlaceholder(provider)) return;

  if (repeated.includes("provider")) {
    yield {
      at: join.at,
      message: t`This auto-join string names more than one provider. Write one string for each.`,
    };
  } else if (!isKnownProvider(provider, product)) {
    yield {
      at: join.at,
      message:
        product === "nomad"
          ? t`Nomad has no auto-join provider "${provider}", so this entry joins no members. Check the spelling.`
          : t`There is no auto-join provider "${provider}", so this entry joins no members. Check the spelling.`,
    };
  } else if (provider === "hcp") {
    yield {
      at: join.at,
      severity: "warning",
      message: t`Consul 2.0 has removed the provider "hcp", so from then on this entry joins no members.`,
    };
  } else {
    yield* missing(join, autoJoin, texts);
  }
}

function* missing(join: Join, autoJoin: AutoJoin, texts: Texts): Iterable<RuleReport> {
  const [stray] = autoJoin.stray;
  if (stray !== undefined) {
    yield {
      at: join.at,
      message: t`\`${stray}\` isn't part of any value in this auto-join string. Put quotes around a value that has a space in it.`,
    };
    return;
  }

  const keys = missingSelectors(autoJoin);
  if (keys.length === 0) {
    const [empty] = [...autoJoin.values].flatMap(([key, value]) => (value === "" ? [key] : []));
    if (empty !== undefined)
      yield { at: join.at, message: t`\`${empty}\` is empty in this auto-join string. Give it a value.` };
    return;
  }

  const filters = keys.map((key) => `${key}=${key.toUpperCase()}`);
  const kept = join.text.split(" ").filter((word) => !keys.includes(word.replace(/=(?:"")?$/, "")));
  const names = listed(keys.map((key) => `\`${key}\``));
  yield {
    at: join.at,
    message: t`This auto-join string has no ${names}, so it may fail, or find machines of other clusters. Add ${names}.`,
    fix: {
      title: t`Add ${listed(keys)} to fill in`,
      edits: [setValue(join, [...kept, ...filters].join(" "), texts)],
      isSafe: false,
    },
  };
}
