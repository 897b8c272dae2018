/** A lab without agents, in which b1 knocks at port 8301 of a1, whose firewall gets the rules that open it. */
import { onTestFinished } from "vitest";
import { parseCidr } from "../../engine/base/address.ts";
import { acceptRules } from "../../engine/remediate/firewall/allow/acceptRules.ts";
import type { Opening } from "../../engine/remediate/firewall/allow/openings.ts";
import type { AllowFormat } from "../../engine/view/separation/commandSheet.ts";
import { Lab } from "./lab.ts";

const GOSSIP: Opening = {
  purpose: "gossip",
  datacenter: "fra",
  to: "members",
  ports: [8301],
  protocols: ["tcp", "udp"],
  from: ["10.77.2.0/24", "fd77:2::/64"].map(parseCidr).flatMap((range) => (range.ok ? range.value : [])),
  fromWhom: "",
  why: "",
};

export async function hostWithRules() {
  const lab = new Lab("lkr");
  onTestFinished(() => lab.remove());
  await lab.build(["a1", "b1"]);

  const run = (lines: readonly string[]) => lab.exec("a1", "sh", ["-ec", lines.join("\n")]);
  const rulesFor = (format: AllowFormat) => acceptRules(format, [GOSSIP], [8301], lab.ip("a1"));
  return {
    lab,
    apply: (format: AllowFormat) => run(rulesFor(format).lines),
    undo: (format: AllowFormat) => run(rulesFor(format).undo),
    /** Nothing listens there, so an open port refuses the connection, and a closed one is silent. */
    isOpen: async (): Promise<boolean> => {
      const knock = await lab.exec("b1", "timeout", [
        "4",
        "bash",
        "--norc",
        "-c",
        `: </dev/tcp/${lab.ip("a1")}/8301`,
      ]);
      return knock.code === 1;
    },
  };
}
