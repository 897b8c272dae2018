# A member that stays denies that it leaves, with a join intent of a newer time.
# Source: serf serf.go handleNodeLeaveIntent, "refuting an older leave intent".
serf n1 n2 n3 seed=7
show members packets n2
hear n1 leave n2 time=15
run 1s
look n1
look n3
----
0.200  n1 → n2  leave n2 @15
0.200  n3 → n2  leave n2 @15
0.400  n3 → n2  leave n2 @15
0.400  n2 → n1  join n2 @16
0.400  n2 → n3  join n2 @16
0.600  n2 → n1  join n2 @16
0.600  n2 → n3  join n2 @16
0.600  n1 → n2  join n2 @16
0.600  n3 → n2  join n2 @16
0.800  n1 → n2  join n2 @16
0.800  n3 → n2  join n2 @16
n1 sees: n1 alive @0, n2 alive @16, n3 alive @1
n3 sees: n1 alive @0, n2 alive @16, n3 alive @1
