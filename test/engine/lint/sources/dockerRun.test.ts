import { expect, it } from "vitest";
import { clusterOf } from "../../../../engine/lint/model/agent.ts";
import { createSession } from "../../../../engine/lint/session.ts";

function datacenterWith(options: string): (string | undefined)[] {
  const files = {
    "client/consul.hcl": 'datacenter = "east"\ndata_dir = "/consul/data"\n',
    "start.sh": `docker run ${options} hashicorp/consul:1.21 agent -retry-join=10.1.0.10\n`,
  };
  const { agents } = createSession(Object.entries(files), { rules: [] }).fleet;
  return agents.filter(({ home }) => home.path === "start.sh").map(clusterOf);
}

it.each([
  "-v ./client:/consul/config",
  "-v=./client:/consul/config:ro",
  "-dv ./client:/consul/config",
  "--volume=./client:/consul/config",
  '--volume "$(pwd)/client:/consul/config"',
  "--mount type=bind,source=./client,target=/consul/config",
  "--mount=type=bind,dst=/consul/config,src=$PWD/client,readonly",
  `--env=CONSUL_LOCAL_CONFIG='{"datacenter": "east"}'`,
])("the config is found with %s", (options) => {
  expect(datacenterWith(options)).toEqual(["east"]);
});

it.each(['-v "$MOUNT"', "--mount $MOUNT", "--volumes-from config"])(
  "the config is unknown with %s",
  (options) => {
    expect(datacenterWith(options)).toEqual([undefined]);
  },
);
