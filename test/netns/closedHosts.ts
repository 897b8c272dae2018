/** Hosts of a lab that drop all input, and the rules of `firewall --allow`, applied to them as printed. */
import path from "node:path";
import { expect } from "vitest";
import type { AllowFormat } from "../../engine/view/separation/commandSheet.ts";
import { FIREWALLD_ENV, startFirewalld } from "./firewalld.ts";
import type { Lab, Outcome } from "./lab.ts";

const CLI = path.resolve("dist/lanekeeper.cjs");

/** With nftables and iptables, even replies are dropped. */
const DROP_ALL: Readonly<Record<AllowFormat, string>> = {
  nftables: `nft 'add table inet host; add chain inet host incoming { type filter hook input priority 0; policy drop; }'
    nft add rule inet host incoming iif lo accept`,
  iptables: "iptables -A INPUT -i lo -j ACCEPT; iptables -A INPUT -j DROP",
  ufw: "ufw default deny incoming; ufw --force enable",
  firewalld: "firewall-cmd --zone=drop --change-interface=eth0",
};

export const LIST_RULES: Readonly<Record<AllowFormat, string>> = {
  nftables: "nft list ruleset",
  iptables: "iptables -S; ip6tables -S",
  ufw: "ufw status",
  firewalld: "firewall-cmd --list-all-zones",
};

export async function closeHost(lab: Lab, host: string, format: AllowFormat): Promise<void> {
  if (format === "ufw") lab.copyEtc(host, "ufw");
  if (format === "firewalld") await startFirewalld(lab, host);
  await shell(lab, host, DROP_ALL[format]);
}

export async function shell(lab: Lab, host: string, lines: string): Promise<string> {
  const { code, stdout, stderr } = await lab.exec(host, "sh", ["-ec", lines], FIREWALLD_ENV);
  expect(code, `${lines}\n${stderr}`).toBe(0);
  return stdout;
}

export function lanekeeper(lab: Lab, host: string, words: readonly string[], env = {}): Promise<Outcome> {
  return lab.exec(host, process.execPath, [CLI, ...words], env);
}

/** The lines that are printed for some hosts, such as `the servers of fra`. */
export function printedFor(hosts: string, { stdout, stderr }: Outcome): { apply: string; undo: string } {
  const [, apply = "", undo = ""] =
    new RegExp(
      `^(?:If that doesn't help, on|On) ${hosts}, as root:\n((?: .*\n)+)\nTo undo that:\n((?: .*\n)+)`,
      "m",
    ).exec(stdout) ?? [];
  expect(apply, stdout + stderr).not.toBe("");
  return { apply, undo };
}

/** The time includes the start of the shell, which is slow on a busy machine. */
export async function connects(lab: Lab, from: string, to: string, port: number): Promise<boolean> {
  const { code } = await lab.exec(from, "timeout", [
    "6",
    "bash",
    "--norc",
    "-c",
    `: </dev/tcp/${lab.ip(to)}/${port}`,
  ]);
  return code === 0;
}
