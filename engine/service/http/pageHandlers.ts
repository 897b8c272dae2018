/** Answers the requests of a page in a browser. None changes a cluster. The page has no button for any other request. */
import { t } from "../../base/message.ts";
import { addressTowards } from "../../io/network/transport/addresses.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import { portsSheet } from "../../remediate/firewall/allow/liveSheet.ts";
import { CAREFUL } from "../../remediate/firewall/buildPolicy.ts";
import { FIREWALL_FORMATS, firewallFormatOf } from "../../remediate/firewall/formats/index.ts";
import { previewRules, requestedSides } from "../../remediate/firewall/rulesView.ts";
import { membersSheet } from "../../remediate/forceLeave/leaveSheets.ts";
import { NO_KEYRING } from "../../view/requests/keyring.ts";
import { ALLOW_FORMATS } from "../../view/separation/commandSheet.ts";
import type { Handlers } from "../../../webview/protocol.ts";
import { hasOpenRunbook } from "../advice/openRunbook.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import type { Report } from "../../view/report/report.ts";
import { acceptInBrowser } from "./acceptances.ts";
import type { ClusterFeed, LastFormats } from "./clusterFeed.ts";
import type { HealthChecks } from "./healthChecks.ts";
import type { ClusterOnPage } from "./clusterOnPage.ts";
import type { Visitor } from "./visitor.ts";

export function pageHandlers(
  shown: ClusterOnPage,
  feed: ClusterFeed,
  checks: HealthChecks,
  visitor: Visitor,
): Partial<Handlers> {
  const { run, judged } = shown;
  const { main, parts, whole, report } = judged;
  /** Of the addresses that the user gave, the first that can answer a question does. */
  const readerOf = (question: keyof PoolSource) =>
    [main, ...run.cluster.given].find(({ reader }) => reader && question in reader)?.reader;

  return {
    keyring: () => readerOf("keyring")?.keyring?.() ?? Promise.resolve(NO_KEYRING),
    wireMessages: (request) =>
      Promise.resolve(
        readerOf("wireMessages")?.wireMessages?.(request) ?? {
          kind: "unknown",
          reason: t`No packets of this pool pass through here.`,
        },
      ),
    accept: (params) => acceptInBrowser(shown, params, visitor),
    poolCommand: ({ command, pool }) => {
      if (command !== "checkHealth") return refuse(t`This needs VS Code or the command line.`);
      return Promise.resolve(
        checks.start(run, parts.find(({ view }) => view?.info.id === pool) ?? main, feed),
      );
    },
    closeResult: () => Promise.resolve(feed.closeResult()),
    ...(whole && sheetHandlers({ whole, report }, feed.lastFormats)),
  };
}

/** These only make commands and rules for the user to copy. */
export function sheetHandlers(
  { whole, report }: { readonly whole: WholeCluster; readonly report: Report },
  last: LastFormats,
): Partial<Handlers> {
  return {
    cleanUpCommands: ({ members }) => Promise.resolve(membersSheet(whole, report, members)),
    allowRules: async (asked) => {
      if (await hasOpenRunbook())
        return refuse(t`./unmix has an open runbook. Finish it before you open ports.`);
      last.allow = asked.format ?? last.allow ?? ALLOW_FORMATS[0];
      return portsSheet({ whole, report, addressTowards }, { ...asked, format: last.allow });
    },
    previewRules: (asked) => {
      const view = whole.completed(whole.own);
      last.block = asked.format ?? last.block ?? "";
      const format = firewallFormatOf(last.block) ?? FIREWALL_FORMATS[0];
      const choices = { scope: "gossip" as const, ...asked, format };
      return Promise.resolve(previewRules(view, requestedSides(view, asked), choices, CAREFUL).preview);
    },
  };
}

function refuse(why: string): Promise<never> {
  return Promise.reject(new Error(why));
}
