faults:
  - { at: 8s, until: 33s, fault: kill, target: tikv-2 }
  - { at: 50s, until: 75s, fault: kill, target: tikv-0 }
  - { at: 95s, until: 185s, fault: kill, target: "tikv-0,tikv-1" }
