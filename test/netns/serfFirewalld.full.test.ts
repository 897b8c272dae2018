/** Runbook scene P1 with a real firewalld on every host, whose own zones let gossip in. */
import { mkdirSync } from "node:fs";
import { vi } from "vitest";
import { firewalldObstacle, FIREWALLD_ENV, startFirewalld } from "./firewalld.ts";
import { describeSerfCut } from "./serfIsolation.ts";

/** Each of its commands takes half a second, and longer on a busy machine. */
vi.setConfig({ testTimeout: 180_000 });

describeSerfCut({
  firewallFormat: "firewalld",
  prefix: "lkfg",
  tool: "iptables",
  obstacle: firewalldObstacle,
  env: FIREWALLD_ENV,
  rulesOnHost: 4,
  forceLeaveWatchMs: 20_000,
  prepare: async (lab, host) => {
    await startFirewalld(lab, host);
    // The router gets a stand-in, so that the script refuses it for being on neither side. A real one stops forwarding.
    mkdirSync(`${lab.folder}/rt/bin`, { recursive: true });
    lab.write("rt", "bin/firewall-cmd", "#!/bin/sh\n");
    for (const port of ["7946/tcp", "7946/udp"]) {
      const { code, stderr } = await lab.exec(host, "firewall-cmd", [`--add-port=${port}`], FIREWALLD_ENV);
      if (code !== 0) throw new Error(stderr);
    }
  },
});
