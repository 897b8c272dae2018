/** Checks the addresses that an agent listens on or advertises, and the templates that compute them. */
import { portIn, withoutPort } from "../../base/hostPort.ts";
import { t } from "../../base/message.ts";
import { closestName } from "../config/ruleNames.ts";
import type { GossipProduct } from "../model/agent.ts";
import { ipOfHost } from "../model/host.ts";
import type { Setting, ValueProblem } from "./setting.ts";

const INTERFACE = /^(?:(?:eth|en[osp]?|wlan|bond|br|docker|wg|tailscale)\d+(?:[sf]\d+)*|lo)$/;

export function addressProblem(
  product: GossipProduct,
  setting: Setting,
  text: string,
): ValueProblem | undefined {
  if (product === "memberlist") return ringAddressProblem(text);

  const hasTemplates = product !== "serf";
  if (/[{}]/.test(text)) {
    if (!/\bGet[A-Z]/.test(text)) return undefined;
    return hasTemplates
      ? templateProblem(text)
      : { needs: t`an address, because Serf has no address templates` };
  }

  const { type } = setting;
  if (type === "template") return undefined;
  if (INTERFACE.test(text)) {
    const repair = hasTemplates ? `{{ GetInterfaceIP "${text}" }}` : undefined;
    return { needs: t`an address, not the name of an interface`, repair };
  }

  if (type === "ip")
    return isIp(text.trim()) ? undefined : { needs: t`one IP address, without a port`, repair: ipIn(text) };
  if (type !== "ips") return hostProblem(setting, text);

  const areValid = text
    .trim()
    .split(/\s+/)
    .every((word) => isIp(word) || word.startsWith("unix://"));
  return areValid
    ? undefined
    : { needs: t`IP addresses without ports, separated by spaces`, repair: ipIn(text) };
}

/** Source: dskit kv/memberlist/tcp_transport.go, FinalAdvertiseAddr. */
function ringAddressProblem(text: string): ValueProblem | undefined {
  return isIp(text) || /[{}]/.test(text)
    ? undefined
    : { needs: t`one IP address, without a port`, repair: ipIn(text) };
}

function isIp(text: string): boolean {
  return text === "[::]" || (!text.startsWith("[") && ipOfHost(text) !== undefined);
}

/** The address in `localhost`, `http://10.1.0.4:8301` or `10.1.0.4/24`. A network's own address is no host's. */
function ipIn(text: string): string | undefined {
  if (text === "localhost") return "127.0.0.1";
  return ipOfHost(withoutPort(text.replace(/^\w+:\/\/|(?<!\.0|:)\/\d+$/g, "")));
}

/** Any name may resolve on the agent's machine, so only what can't be a name is wrong. */
function hostProblem({ type }: Setting, text: string): ValueProblem | undefined {
  const host = withoutPort(text);
  const port = ipOfHost(text) === undefined ? portIn(text) : undefined;

  const isBrokenIp = /^\d+(?:\.\d*)+$/.test(host) && ipOfHost(host) === undefined;
  if (isBrokenIp || /[/,]|\S\s+\S/.test(text)) return { needs: t`one valid IP address or host name` };
  if (port === undefined)
    return type === "socket" && !/:[a-z]/i.test(text) ? { needs: t`an address with a port` } : undefined;
  if (type === "host") return { needs: t`an address without a port`, repair: ipIn(text) };
  return port > 65_535 ? { needs: t`a port up to 65535` } : undefined;
}

/** The functions of go-sockaddr/template, and the words of Go's text/template. */
const TEMPLATE_WORDS = `
  GetAllInterfaces GetDefaultInterfaces GetPrivateInterfaces GetPublicInterfaces GetInterfaceIP GetInterfaceIPs
  GetPrivateIP GetPrivateIPs GetPublicIP GetPublicIPs attr exclude include join limit math offset sort unique
  and block break call continue define else end eq false ge gt html if index js le len lt ne nil not or
  print printf println range slice template true urlquery with`
  .trim()
  .split(/\s+/);

function templateProblem(text: string): ValueProblem | undefined {
  const code = text.replace(/"(?:[^"\\]|\\.)*"|`[^`]*`/g, "0");
  const actions = /\{\{[^{}]*\}\}/g;
  if (/[{}]/.test(code.replace(actions, ""))) return { needs: t`two braces on each side of its template` };
  // A backslash belongs to a shell or another tool that unquotes the text first.
  if (code.includes("\\")) return undefined;
  if (code.includes('"')) return { needs: t`a closing quote in its template` };
  if (/'[^']{2,}'/.test(code))
    return { needs: t`double quotes in its template`, repair: text.replaceAll("'", '"') };
  if (/\{\{\s*GetInterfaceIPs?\s*\}\}/.test(code))
    return { needs: t`the name of an interface in its template` };

  const words = code
    .match(actions)
    ?.join(" ")
    .match(/(?<![\w.$])[A-Za-z]\w*/g);
  const unknown = words?.find((word) => !TEMPLATE_WORDS.includes(word));
  if (unknown === undefined) return undefined;

  const replaced = (by: string): string => text.replace(new RegExp(`\\b${unknown}\\b`), by);
  const isFunction = new RegExp(`[{|(]-?\\s*${unknown}\\b`).test(code);
  if (!isFunction)
    return { needs: t`quotes around each argument in its template`, repair: replaced(`"${unknown}"`) };

  const meant = closestName(unknown, TEMPLATE_WORDS);
  return {
    needs: t`a template function that exists, such as GetPrivateIP`,
    repair: meant && replaced(meant),
  };
}
