# n1 hears n2, but n2 does not hear n1: the way round through others, and TCP's other way, keep both alive.
# Source: SWIM §3.1; memberlist state.go probeNode.
nodes n1 n2 n3 n4 seed=13
cut n1 > n2
show packets events n1
run 5s
look n1
look n2
----
2.001  n1 → n2  ack 10  lost: partition
3.000  n1 → n2  ping 11  lost: partition
3.500  n1 → n4  indirectPing 11 (n2)
3.500  n1 → n3  indirectPing 11 (n2)
3.504  n1  probe of n2: ackedLate
5.000  n1 → n2  ping 13  lost: partition
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1, n4 alive 1
n2 sees: n1 alive 1, n2 alive 1, n3 alive 1, n4 alive 1
