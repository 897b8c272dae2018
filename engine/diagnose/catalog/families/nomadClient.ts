/** Nomad's clients: how they reach their servers, and their daily work, which is no sign of a merge. */
import { family } from "../entry.ts";

export const NOMAD_CLIENT = family("Nomad", [
  {
    id: "nomad-client-servers",
    line: /^(?:discovered following servers: servers=\[?(?<found>.*?)\]?|no servers available|new server list: new_servers=(?<list>.+?)(?: old_servers=.*)?)$/,
    example: 'discovered following servers: servers=["10.1.0.1:4647"]',
    weight: "watch",
    means: "The client looks for servers of its region.",
    todo: "Check that this client can reach those addresses.",
    source: "nomad client/client.go, consulDiscovery; client/servers/manager.go",
  },
  {
    id: "nomad-client-heartbeat",
    line: /^(?:error heartbeating\. retrying|missed heartbeat|heartbeat missed.*|error performing RPC(?: to server)?(?:, deadline exceeded, cannot retry| which is not safe to automatically retry)?|error registering|error updating allocations)(?:: .+)?$/s,
    example: "missed heartbeat: req_latency=1.2s heartbeat_ttl=12s since_last_heartbeat=20s",
    weight: "watch",
    means: "The client didn't reach its servers in time, or they have no leader.",
    todo: "Nothing for a single line. If it repeats, check the servers: run `nomad server members` on one of them.",
    source: "nomad client/client.go, registerAndHeartbeat; client/rpc.go",
  },
  {
    id: "nomad-client-start",
    line: /^(?:detected plugin|setting node identity token|skipping external plugins since plugin_dir doesn't exist|node registration without introduction token|using (?:state|alloc) directory|using dynamic ports|started client|node registration complete|node registered|node class changed|starting plugin manager|shutting down plugin manager|(?:consul|vault) agent is (?:un)?available|vault is (?:un)?available|(?:starting|restarting|shutting down|agent) .*|initializing nomad cgroups.*|initial driver fingerprint|shutting down|allocation state store .+|no cgroup .+)(?:: .+)?$/s,
    example: "started client: node_id=5b16bff1-42f1-af14-463a-e7f88fee4c77",
    weight: "routine",
    means: "A Nomad client starts or stops.",
    source: "nomad client/client.go, NewClient and registerNode; command/agent/agent.go",
  },
  {
    id: "nomad-client-fingerprint",
    line: /^(?:failed to read CNI plugins directory|fingerprinting failed after all attempts|unable to fingerprint .+|failed to list pause containers for recovery|failed to detect .+)(?:: .+)?$/s,
    example: 'failed to read CNI plugins directory: cni_path=/opt/cni/bin error="no such file or directory"',
    weight: "watch",
    means: "The client couldn't find out something about its host.",
    todo: "Check the error if jobs need that part of the host. It has nothing to do with the servers' pool.",
    source: "nomad client/fingerprint",
  },
  {
    id: "nomad-client-task",
    line: /^(?:Task event|(?:not )?restarting task|marking allocation for GC|garbage collecting allocation|alloc garbage collected|created container|started container|stopped container|plugin process exited|task failed .+|waiting for .*task.*)(?:: .+)?$/s,
    example: 'Task event: alloc_id=5b16bff1 task=web type=Started msg="Task started by client" failed=false',
    weight: "routine",
    means: "A client runs, ends or cleans up a task.",
    source: "nomad client/allocrunner/taskrunner/task_runner.go; client/gc.go",
  },
]);
