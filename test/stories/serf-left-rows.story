# Somebody who left stays left, whatever intents say. Source: serf serf.go handleNodeLeaveIntent, handleNodeJoinIntent.
serf n1 n2 n3 seed=7
leave n3
run 8s
look n1
hear n1 leave n3 time=50
look n1
hear n1 join n3 time=51
look n1
----
0.200  n3  n3 left
0.401  n1  n3 left
0.401  n2  n3 left
1.600  n3  has left, and the word got around
n1 sees: n1 alive @0, n2 alive @1, n3 left @2
n1 sees: n1 alive @0, n2 alive @1, n3 left @50
n1 sees: n1 alive @0, n2 alive @1, n3 left @51

# Only memberlist brings it back: it starts anew and joins. Source: serf serf.go handleNodeJoin.
restart n3 rejoin
run 3s
look n1
----
8.000  n3  n3 joined
8.004  n3  n1 joined
8.004  n3  n2 joined
8.201  n1  n3 joined
8.201  n2  n3 joined
n1 sees: n1 alive @0, n2 alive @1, n3 alive @53
