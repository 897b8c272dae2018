# An operator takes a failed member for left: on all members, by a leave intent in its name.
# Source: serf serf.go RemoveFailedNode, handleNodeLeaveIntent (StatusFailed).
serf n1 n2 n3 n4 seed=7
kill n4
run until="n1 sees n4 failed"
run 2s
forceLeave n1 n4
run 3s
look n1
look n3
----
5.000  n3  n4 failed
5.001  n1  n4 failed
5.001  n2  n4 failed
7.001  n1  n4 left, says an intent; it had failed
7.201  n2  n4 left, says an intent; it had failed
7.201  n3  n4 left, says an intent; it had failed
7.400  n1  force-leave of n4 got around
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1, n4 left @2
n3 sees: n1 alive @0, n2 alive @1, n3 alive @1, n4 left @2

# With prune it is forgotten at once, whether it failed or left.
# Source: serf serf.go RemoveFailedNodePrune, handlePrune.
forceLeave n2 n4 prune
run 3s
look n1
look n3
----
10.001  n2  n4 is forgotten, pruned
10.201  n1  n4 is forgotten, pruned
10.201  n3  n4 is forgotten, pruned
10.400  n2  force-leave of n4 got around
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1
n3 sees: n1 alive @0, n2 alive @1, n3 alive @1

# A live member cannot be forced out: it hears of it and denies it.
forceLeave n1 n3
run 3s
look n1
----
13.400  n1  force-leave of n3 got around
n1 sees: n1 alive @0, n2 alive @1, n3 alive @5

# Pruning a live member would stall real agents for six seconds: refused here.
forceLeave n1 n3 prune
look n1
----
16.001  n1  does not forceLeave: n3 is alive: pruning it would stall every agent of the pool; only failed and left members are pruned
n1 sees: n1 alive @0, n2 alive @1, n3 alive @5
