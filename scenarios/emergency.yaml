# An invented emergency department. A nurse grades each patient, and the doctors of the shift see the most urgent first.
# Patients of grade 3 leave if they wait too long. Those who leave do not count as treated within four hours.
model: platforms
title: An emergency department
start: 2025-03-03 00:00Z
end: 63 d
warm_up: 7 d
streams: stable
lookahead: 0

params: {day_doctors: 6, night_doctors: 3, nurses: 2, demand: 1}

tables:
  arrivals: {repeat: 1 d, rows: {"0:00": 2.5/h, "8:00": 8/h, "18:00": 6/h, "22:00": 3/h}}
  rota: {repeat: 1 d, rows: {"8:00": params.day_doctors, "22:00": params.night_doctors}}
  mix: {rows: {1: 10%, 2: 35%, 3: 55%}}
  treatment: {rows: {1: 90 min, 2: 55 min, 3: 35 min}}

templates:
  department:
    parts:
      doctors: {is: resource, capacity: rota(now), shift_end: finish}
      nurses: {is: resource, capacity: params.nurses}
    rules: [{rate: params.demand * arrivals(now), do: spawn(patient)}]
  patient:
    vars: {came: now, grade: choice(mix)}
    parts:
      nurse: {is: ticket, for: nurses}
      doctor: {is: ticket, for: doctors}
    rules:
      - {on: start, do: "nurse.request(hold=uniform(4 min, 12 min))"}
      - on: nurse.released
        do: |
          bears = uniform(2 h, 8 h) if grade == 3 else inf
          doctor.request(priority=grade, hold=exponential(treatment(grade)), patience=bears)
      - on: doctor.released
        do: |
          observe(stay, now - came, label=grade)
          observe(in_time, 1 if now - came <= 4 h else 0, label=grade)
          remove()
      - {on: doctor.refused, do: "observe(in_time, 0, label=grade); remove()"}

platforms: [{template: department}]

results:
  within_four_hours: in_time.mean in %
  left_unseen: department.doctors.refused / in_time.count in %
  stay_p90: stay.p90 in min
  urgent_stay: stay.of(1).mean in min
  utilisation: department.doctors.busy.mean / department.doctors.capacity.mean in %

titles:
  within_four_hours:
    title: Treated within four hours
    rank: 1
    doc: Patients who leave unseen count as not treated in time.
  left_unseen:
    title: Left without being seen
    rank: 2
    doc: The patients who gave up waiting for a doctor.
  stay_p90:
    title: 90 % of stays end within
    rank: 3
    doc: One treated patient in ten stays longer.
  urgent_stay:
    title: Mean stay of urgent patients
    rank: 4
    doc: The time from arrival to the end of treatment at grade 1.
  utilisation:
    title: Doctors busy
    rank: 5
    doc: The share of their shifts that doctors spend with patients.
  stay: Length of stay
  in_time: Treated in time
  department: Staff
