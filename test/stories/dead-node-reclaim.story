# The name of a dead member may be taken by another address only after deadNodeReclaimTime.
# Source: memberlist state.go aliveNode; config.go DeadNodeReclaimTime.
nodes n1 n2 n3 seed=2 deadNodeReclaimTimeMs=5000
kill n2
show events n1
run until="n1 sees n2 dead"
hear n1 alive n2 incarnation=9 ip=10.0.0.99
----
2.001  n1  n2 is suspect, says n3; dead at 6.001, waits for 0 more
3.000  n1  probe of n2: failed
3.000  n1  health score 1
3.002  n1  health score 0
6.000  n1  probe of n2: failed
6.000  n1  health score 1
6.001  n1  n2 is dead, says n1
6.001  n1  n2 is claimed by 10.0.0.99:7946; stays 10.0.0.1

run 6s
hear n1 alive n2 incarnation=9 ip=10.0.0.99
look n1
----
8.000  n1  probe of n2: failed
8.002  n1  health score 0
12.001  n1  n2 joined, incarnation 9
n1 sees: n1 alive 1, n2 alive 9, n3 alive 1
