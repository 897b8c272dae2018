# n4 is choked for four seconds: what it sends and hears waits. It is suspected, and denies as soon as it breathes.
# Source: Lifeguard §V; memberlist state.go refute.
nodes n1 n2 n3 n4 n5 n6 seed=12
block n4
show events n1 n4
run 4s
unblock n4
run 1s
look n1
----
1.000  n1  n4 is suspect, says n1; dead at 25.000, waits for 2 more
1.000  n1  probe of n4: failed
1.000  n1  health score 3
1.002  n1  health score 2
2.001  n1  n3 confirms that n4 is suspect; dead at 12.381
2.001  n1  n6 confirms that n4 is suspect; dead at 5.000
2.002  n1  health score 1
4.000  n4  n2 is suspect, says n4; dead at 28.000, waits for 2 more
4.000  n4  probe of n2: failed
4.000  n4  health score 3
4.000  n4  denies suspect of n1 with incarnation 2
4.000  n4  health score 4
4.001  n1  n4 is alive after all, incarnation 2
4.001  n1  probe of n4: ackedLate
4.001  n1  health score 0
4.002  n4  health score 3
4.003  n1  n2 is suspect, says n4; dead at 28.003, waits for 2 more
4.201  n1  n2 is alive after all, incarnation 2
4.201  n4  n2 is alive after all, incarnation 2
n1 sees: n1 alive 1, n2 alive 2, n3 alive 1, n4 alive 2, n5 alive 1, n6 alive 1
