/** The examples, exit codes and required rights in each command's help. A test checks the examples. */

/** Examples by the command's words, one line each. */
export const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  connect: [
    "lanekeeper connect prod",
    "lanekeeper connect prod https://10.1.0.4:8501 --token-file token.txt --ca-file ca.pem --key-file key.txt",
    "lanekeeper connect logs --kube prod/loki --yes",
  ],
  observe: [
    "lanekeeper observe 10.1.0.4:8301 --key-file key.txt --cidr 10.1.0.0/16",
    "lanekeeper observe https://10.1.0.4:8501 --token-file token.txt --once --format json",
    "lanekeeper observe 10.1.0.4:8301 --cidr 10.1.0.0/16 --via ssh://bastion",
    "lanekeeper observe 10.1.0.4:8301 --key-file key.txt --cidr 10.0.0.0/8 --federation",
    "lanekeeper observe --kube prod/loki",
    "lanekeeper observe 10.1.0.4:8301 10.2.0.4:8301 --metrics 9461",
    "lanekeeper observe --webhook http://10.9.0.3:9093 --webhook-format alertmanager --webhook-test",
  ],
  dashboard: [
    "lanekeeper dashboard prod staging",
    "lanekeeper dashboard --all --webhook --metrics 9461 --public-url https://lanekeeper.example.com",
    "lanekeeper dashboard http://127.0.0.1:8500 10.1.0.4:8301 --federation --cidr 10.0.0.0/14",
    "lanekeeper dashboard --cluster",
  ],
  accept: [
    "lanekeeper accept prod web-2 --for 4h --why 'disk swap'",
    "lanekeeper accept https://10.1.0.4:8501 new-id",
    "lanekeeper accept prod",
  ],
  history: [
    "lanekeeper history prod --since 12h",
    "lanekeeper history --all --since 2027-01-04 --until 2027-01-08",
    "lanekeeper history prod --incident 1799440031282-0 --format markdown",
  ],
  "check-pool": [
    "lanekeeper check-pool prod",
    "lanekeeper check-pool --all",
    "lanekeeper check-pool http://127.0.0.1:8500",
    "lanekeeper check-pool https://10.1.0.1:8501 --ok-to-stop --wait 5m",
    "lanekeeper check-pool 10.1.0.4:8301 --key-file key.txt --cidr 10.1.0.0/16",
    "lanekeeper check-pool 10.1.0.4:7946 10.1.7.2:7946 --cidr 10.1.0.0/16 --format json",
  ],
  "check-join": [
    "lanekeeper check-join http://127.0.0.1:8500 10.1.0.4:8301 && consul join 10.1.0.4",
    "lanekeeper check-join 10.1.0.4:8302 10.2.0.4:8302 --plane wan --key-file key.txt",
  ],
  decode: ["lanekeeper decode packet.bin --key-file key.txt", "lanekeeper decode --stream --format text -"],
  diagnose: [
    "lanekeeper diagnose here.txt there.txt",
    "lanekeeper diagnose --lane dc1 --lane dc2 -",
    "lanekeeper diagnose --lane 10.1.0.0/16 /opt/consul",
  ],
  collect: ["lanekeeper collect -o collect.sh", "lanekeeper collect | ssh 10.1.0.4 sh -s -- - > here.txt"],
  explain: [
    'lanekeeper explain "memberlist: Suspect web-3 has failed, no acks received"',
    "lanekeeper explain -",
  ],
  replay: [
    "lanekeeper replay pool.lkrec --speed 10",
    'lanekeeper replay pool.lkrec --assert "finally state:failed = 0"',
  ],
  redact: ["lanekeeper redact pool.lkrec --output to-give-away.lkrec"],
  lint: [
    "lanekeeper lint consul.d nomad.d",
    "lanekeeper lint . --fix --dry-run",
    "lanekeeper lint . --since origin/main --format sarif > lanekeeper.sarif",
    "lanekeeper lint . --write-baseline lanekeeper-baseline.json",
    "lanekeeper lint - < rendered-chart.yaml",
    "lanekeeper lint prod=<(terraform show -json prod.plan) staging=<(terraform show -json staging.plan)",
    "lanekeeper lint consul.d --against 10.1.0.10:8301 --key-file keys.txt",
  ],
  rehearse: ["lanekeeper rehearse .", "lanekeeper rehearse consul.d --format json"],
  rules: ["lanekeeper rules", "lanekeeper rules lan-join-other-datacenter"],
  firewall: [
    "lanekeeper firewall --allow",
    "lanekeeper firewall --allow consul.d --allow-from dc1=10.1.0.0/16 --format ufw",
    "lanekeeper firewall --a dc1 --b dc2 --from 10.1.0.4:8301 --format nftables --output rules",
  ],
  "force-leave": [
    "lanekeeper force-leave --failed",
    "lanekeeper force-leave web-3",
    "lanekeeper force-leave web-3 --from members.txt",
    "lanekeeper force-leave --a dc1 --b dc2 --from 10.1.0.4:8301",
    "lanekeeper force-leave --filter 'state:failed dc:dc2' --from 10.1.0.4:8301 --format http",
  ],
  "peers-json": [
    "lanekeeper peers-json 10.1.0.4:8301 --cidr 10.1.0.0/24",
    "lanekeeper peers-json members.txt peers-1.txt peers-2.txt",
  ],
  "unmix plan": ["lanekeeper unmix plan --a dc1 --b dc2 --from 10.1.0.4:8301 --output unmix"],
  "unmix next": [
    "lanekeeper unmix next ./unmix",
    "lanekeeper unmix next ./unmix --done 4 --wait",
    "lanekeeper unmix next ./unmix --from 10.1.0.4:8301 --from 10.2.0.4:8301 --cidr 10.0.0.0/8",
  ],
  "unmix verify": ["lanekeeper unmix verify --a dc1 --b dc2 --from 10.1.0.4:8301 --cidr 10.0.0.0/8 --send"],
  "unmix rehearse": ["lanekeeper unmix rehearse unmix --configs agents"],
  "cluster start": [
    "lanekeeper cluster start --dc dc1=3+12,dc2=3+12",
    "lanekeeper cluster start --dc dc1=3+12 --simulate --seed 7",
    "lanekeeper cluster start --real",
  ],
  "cluster env": ["lanekeeper cluster env > test.env && . ./test.env && consul members"],
  "cluster restart": ["lanekeeper cluster restart dc1-server-2"],
  "cluster fault": [
    "lanekeeper cluster fault kill dc1-client-3 --for 30s",
    "lanekeeper cluster fault loseQuorum dc1",
    "lanekeeper cluster fault blockUdp dc1-client-3",
    "lanekeeper cluster fault partition dc1-client-3 --to dc1-client-5",
  ],
  "cluster join": ["lanekeeper cluster join dc1-client-1 dc2-client-1"],
  "cluster force-leave": ["lanekeeper cluster force-leave dc1-server-1 dc1-client-3"],
  "cluster scenario": ["lanekeeper cluster scenario accidental-join --assert"],
  "cluster export": ["lanekeeper cluster export --format compose"],
  mcp: ["lanekeeper mcp", "lanekeeper mcp 10.1.0.4:8301 10.2.0.4:8301 --key-file key.txt"],
  schema: ["lanekeeper schema > lanekeeper.schema.json"],
  completion: ["lanekeeper completion bash > ~/.local/share/bash-completion/completions/lanekeeper"],
};

/** Exit codes by the command's words; they must agree with the comment in the command's file. */
export const EXIT_CODES: Readonly<Record<string, string>> = {
  observe:
    "0 pool read, 1 no answer, 2 wrong use; with --once, 3 pools have merged, 4 other trouble; if you also type --alarm-on trouble, 5 can't tell or only failed clients",
  connect: "0 saved, 1 refused or no answer, 2 wrong use",
  "check-pool":
    "0 healthy, 1 a problem, 2 can't tell or wrong use; for several clusters, 1 if any has a problem",
  "check-join": "0 already one cluster or an intended join, 1 can't tell, 2 wrong use, 3 two clusters",
  diagnose: "0 nothing wrong in these texts, 1 merged or another problem, 2 can't tell",
  lint: "0 no findings, 1 findings, 2 a join among several clusters that can't be followed, wrong use or unreadable input",
  explain: "0 all lines known, 1 some unknown, 2 nothing to read",
  rehearse: "0 no pools merge, 1 a join reaches another pool, 2 can't tell, wrong use or unreadable input",
  "unmix rehearse": "0 the pools stay apart, 1 they don't or it can't be simulated, 2 wrong use",
  "force-leave": "0 commands written, 1 no member to force-leave, 2 wrong use",
  "peers-json": "0 recovery printed, 1 refused, 2 wrong use",
  "unmix next": "0 step shown, 1 a problem to solve first or --wait gave up, 2 wrong use",
  "unmix verify": "0 isolated, 1 not shown to be isolated or nothing sent, 2 wrong use",
};

const BY_GOSSIP = "for a gossip address, the pool's gossip key if it has one";
const BY_API = `${BY_GOSSIP}; for a URL, a token with read access to agent_prefix "", node_prefix "" and operator (Nomad: agent, node and operator); for rpc://, the agent's rpc_auth`;

/** The credentials that each command needs in a cluster with encryption and ACLs. */
export const RIGHTS: Readonly<Record<string, string>> = {
  connect: BY_API,
  observe: BY_API,
  dashboard: BY_API,
  diagnose:
    'none. Make the lists with a token that can read node_prefix "" and operator: without it, members are missing',
  "check-pool": `${BY_API}. After a key rotation, give the old key too`,
  firewall: BY_API,
  "force-leave": `${BY_API}. The scripts need operator write, and read access to node_prefix "" and agent_prefix "" (Nomad: agent write, node read)`,
  "peers-json": BY_API,
  "unmix plan": BY_API,
  "unmix next": BY_API,
  "unmix verify": BY_GOSSIP,
};
