# One lost ping is no death: n1 asks n3 to try, and n3 gets through.
# Source: SWIM §3.1; memberlist state.go probeNode.
nodes n1 n2 n3 seed=7
cut n1 n2
show packets events n1
run 3s
----
0.001  n1 → n2  ack 8  lost: partition
1.000  n1 → n2  ping 7  lost: partition
1.500  n1 → n3  indirectPing 7 (n2)
1.504  n1  probe of n2: ackedLate
2.000  n2 → n1  ping 10  lost: partition
3.000  n1 → n2  ping 9  lost: partition
