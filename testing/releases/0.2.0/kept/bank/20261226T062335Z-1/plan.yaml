# The faults of one run. Times count from the start of the safety phase.
# Run it again, changed or not: wavetank run <case> --plan <this file>
# target: one node, several (tikv-0,tikv-1), pd-leader or pd-follower.
# every: 10m repeats a fault until the run time is over.
# after: { event: split, nth: 2 } begins to count at the second split of a region.
faults:
  - at: 400ms
    until: 4s
    nemesis: loss
    fault: loss
    target: tidb-0
    parameters:
      percent: 25
      correlation: 25
  - at: 400ms
    until: 4s
    nemesis: loss
    fault: loss
    target: tidb-1
    parameters:
      percent: 25
      correlation: 25
  - at: 400ms
    until: 4s
    nemesis: loss
    fault: loss
    target: tikv-0
    parameters:
      percent: 25
      correlation: 25
  - at: 400ms
    until: 4s
    nemesis: loss
    fault: loss
    target: tikv-1
    parameters:
      percent: 25
      correlation: 25
  - at: 400ms
    until: 4s
    nemesis: loss
    fault: loss
    target: tikv-2
    parameters:
      percent: 25
      correlation: 25
  - at: 400ms
    until: 4s
    nemesis: loss
    fault: loss
    target: pd-0
    parameters:
      percent: 25
      correlation: 25
  - at: 400ms
    until: 4s
    nemesis: loss
    fault: loss
    target: pd-1
    parameters:
      percent: 25
      correlation: 25
  - at: 400ms
    until: 4s
    nemesis: loss
    fault: loss
    target: pd-2
    parameters:
      percent: 25
      correlation: 25
