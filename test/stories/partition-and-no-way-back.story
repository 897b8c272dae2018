# Two and two, cut for half a minute: each half holds the other dead and forgets it. Memberlist alone never looks back.
# Source: memberlist state.go resetNodes; Serf's reconnect is what heals this.
nodes n1 n2 n3 n4 seed=14
cut n1 n3 n4
cut n2 n3 n4
show events n1
run 50s
heal
run 60s
look n1
look n3
----
1.000  n1  n3 is suspect, says n1; dead at 25.000, waits for 2 more
1.000  n1  probe of n3: failed
1.000  n1  health score 2
2.001  n1  n4 is suspect, says n2; dead at 26.001, waits for 2 more
4.000  n1  n1 confirms that n4 is suspect; dead at 13.382
4.000  n1  probe of n4: failed
4.201  n1  n2 confirms that n3 is suspect; dead at 12.381
7.000  n1  probe of n4: failed
10.000  n1  probe of n3: failed
10.002  n1  health score 1
11.002  n1  health score 0
12.381  n1  n3 is dead, says n1
13.000  n1  probe of n4: failed
13.000  n1  health score 1
13.382  n1  n4 is dead, says n1
15.000  n1  probe of n4: failed
15.002  n1  health score 0
44.000  n1  n3 is forgotten
44.000  n1  n4 is forgotten
n1 sees: n1 alive 1, n2 alive 1
n3 sees: n3 alive 1, n4 alive 1
