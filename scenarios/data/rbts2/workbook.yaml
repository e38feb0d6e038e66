# RBTS Bus 2 again, read from a workbook that has its own headings and abbreviations.
#
#   simnode sweep workbook.yaml
#   simnode sweep workbook.yaml --set "params.lines=network.xlsx#Reclosers"
model: grid
title: RBTS Bus 2 from a workbook
end: 36500 d

params:
  buses: network.xlsx#Buses
  lines: network.xlsx#Lines
  sources: [B2]
  repair_time: 5 h
  transformer_faults_per_year: 0.015
  transformer_repair_time: 200 h

mappings:
  params.buses:
    headings: {Bus: name, Average load (kW): load, No. of customers: customers}
    ignore: [Remarks]
  params.lines:
    headings:
      Section: name
      From bus: from
      To bus: to
      Failure rate (1/yr): faults_per_year
      Temporary faults: transient
      Protection: device
    values:
      device: {CB: breaker, REC: recloser, DS: switch, F: fuse, N/O: tie}

sweep:
  replications: 500
  common: true
