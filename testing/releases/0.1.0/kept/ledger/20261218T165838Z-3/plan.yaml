# The faults of one run, in order. Times count from the start of the safety phase.
# Run it again, changed or not: wavetank run <case> --plan <this file>
faults:
  - at: 0s
    until: 15s
    nemesis: random_kill
    fault: kill
    target: tidb-0
  - at: 0s
    until: 15s
    nemesis: loss
    fault: loss
    target: tidb-0
    parameters: &a1
      percent: 25
      correlation: 25
  - at: 0s
    until: 15s
    nemesis: loss
    fault: loss
    target: tikv-0
    parameters: *a1
  - at: 0s
    until: 15s
    nemesis: loss
    fault: loss
    target: tikv-1
    parameters: *a1
  - at: 0s
    until: 15s
    nemesis: loss
    fault: loss
    target: tikv-2
    parameters: *a1
  - at: 0s
    until: 15s
    nemesis: loss
    fault: loss
    target: tikv-3
    parameters: *a1
  - at: 0s
    until: 15s
    nemesis: loss
    fault: loss
    target: pd-0
    parameters: *a1
  - at: 0s
    until: 15s
    nemesis: loss
    fault: loss
    target: pd-1
    parameters: *a1
  - at: 0s
    until: 15s
    nemesis: loss
    fault: loss
    target: pd-2
    parameters: *a1
