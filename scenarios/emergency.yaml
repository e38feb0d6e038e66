# An invented emergency department. A nurse grades each patient, and the doctors of the shift see the most urgent first.
# Patients of grade 3 leave if they wait too long. Those who leave do not count as treated within four hours.
model: platforms
title: An emergency department
start: 2025-03-03 00:00Z
end: 63 d
warm_up: 7 d
streams: stable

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
    better: lower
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
  stay:
    title: Length of stay
    better: lower
    doc: The time from arrival to the end of treatment. Those who leave unseen are left out.
  stay.of.1: Stay of urgent patients
  stay.of.2: Stay at grade 2
  stay.of.3: Stay at grade 3
  in_time:
    title: Patients treated in time
    better: higher
    doc: 1 if treatment ends within four hours of arrival, and otherwise 0. The mean is the share.
  in_time.of.1: Urgent patients treated in time
  in_time.of.2: Patients of grade 2 treated in time
  in_time.of.3: Patients of grade 3 treated in time
  department: Staff
  department.doctors.wait:
    title: Wait for a doctor
    doc: The time from grading until treatment begins. Those who leave unseen are left out.
  department.doctors.delayed:
    title: Patients who queued for a doctor
    doc: 1 for a patient who found no doctor free, and otherwise 0. The mean is the share.
  department.doctors.refused:
    title: Patients who left unseen
    doc: The patients of grade 3 who gave up waiting for a doctor.
  department.doctors.waiting:
    title: Patients waiting for a doctor
    doc: The patients who have been graded, and whose treatment has not begun.
  department.doctors.busy:
    title: Doctors with a patient
    doc: The doctors who are treating a patient.
  department.doctors.capacity:
    title: Doctors on duty
    doc: The doctors of the current shift, busy or free.
  department.nurses.wait:
    title: Wait for a nurse
    doc: The time from arrival until a nurse begins to grade the patient.
  department.nurses.delayed:
    title: Patients who queued for a nurse
    doc: 1 for a patient who found no nurse free, and otherwise 0. The mean is the share.
  department.nurses.refused:
    title: Patients who left ungraded
    doc: The patients who left the queue before a nurse saw them.
  department.nurses.waiting:
    title: Patients waiting for a nurse
    doc: The patients who have arrived, and whom no nurse has seen yet.
  department.nurses.busy:
    title: Nurses with a patient
    doc: The nurses who are grading a patient.
  department.nurses.capacity:
    title: Nurses on duty
    doc: The nurses of the department, busy or free.
