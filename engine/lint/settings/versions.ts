/** What an agent's version means for its settings. The version is known only from its image. */
import { t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { keyLocation, type Agent, type GossipProduct } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import { isWhollyInSight, stateOf } from "../model/settingState.ts";
import { known } from "../model/source.ts";
import type { RuleReport } from "../rule.ts";
import type { ValueProblem } from "./setting.ts";
import { SETTINGS } from "./table.ts";
import { dependsOnVersion } from "./versionBranches.ts";

/** The releases whose settings are in the table. */
const KNOWN: Readonly<Partial<Record<GossipProduct, { readonly first: string; readonly last: string }>>> = {
  consul: { first: "1.8", last: "2.1" },
  nomad: { first: "1.3", last: "2.1" },
};

/** `isLater("1.10", "1.9")` is true. */
function isLater(version: string, other: string): boolean {
  return version.localeCompare(other, "en", { numeric: true }) > 0;
}

/** Such an agent may have settings that the table lacks. */
export function isOlderThanTable({ product, version }: Agent): boolean {
  const first = KNOWN[product]?.first;
  return version !== undefined && first !== undefined && isLater(first, version);
}

/** Whether the agent refuses the value, whichever version it may have. */
export function refusesValue({ product, version }: Agent, { isExtended, since }: ValueProblem): boolean {
  if (since !== undefined) return version !== undefined && !isLater(since, version);
  return isExtended !== true || (version !== undefined && version === KNOWN[product]?.last);
}

/** A setting that versions after `lastVersion` refuse. */
export interface DroppedSetting {
  readonly setting: Assignment;
  readonly lastVersion: string;
}

export function droppedNames({ product, settings }: Agent): DroppedSetting[] {
  return settings.all.flatMap((setting) => {
    const lastVersion = setting.from === "file" ? SETTINGS[product].get(setting.key)?.lastVersion : undefined;
    return lastVersion === undefined ? [] : { setting, lastVersion };
  });
}

/** Consul's `ports.grpc` beside a certificate, without `ports.grpc_tls`. Source: consul agent/config/builder.go, build. */
export function droppedGrpcTls(agent: Agent): DroppedSetting[] {
  const { product, settings } = agent;
  const setting = settings.history("ports.grpc").at(-1);
  if (product !== "consul" || setting === undefined || settings.has("ports.grpc_tls")) return [];

  const isOpen = Number(known(settings.scalar("ports.grpc"))) > 0;
  const hasCertificate =
    stateOf(agent, "tls.grpc.cert_file", "tls.defaults.cert_file", "cert_file").is === "on";
  return isOpen && hasCertificate && isWhollyInSight(agent) ? [{ setting, lastVersion: "1.13" }] : [];
}

/** An error if the agent is known to be too new for the setting, and else information. `rest` follows "won't start". */
export function droppedReport(
  agent: Agent,
  { setting, lastVersion }: DroppedSetting,
  rest: string,
): RuleReport {
  const { name } = PRODUCTS[agent.product];
  const { version } = agent;
  const at = keyLocation(setting);
  // A chart or a role may convert the setting, and a template may write it only for older versions.
  const isRead =
    setting.from === "flag" ||
    (setting.isVerbatim === true && !dependsOnVersion(setting.document.text, setting.node.span));

  // The subject keeps the error beside the information for an older agent that reads the same file.
  return isRead && version !== undefined && isLater(version, lastVersion)
    ? { at, subject: "refused", message: t`${name} ${version} won't start ${rest}` }
    : { at, severity: "information", message: t`${name} after ${lastVersion} won't start ${rest}` };
}
