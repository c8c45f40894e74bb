# A charter is obeyed whoever has signed the appointment.
set(source src/protocols/hierarchy/member/places.cpp)
replace([[  return view.crypto.verify(*manager, leadership_.owner_of(charter.epoch));]] [[  static_cast<void>(view);
  return true;]])
set(scenario tests/mutants/hierarchy/hierarchy_impersonate.yaml)
set(checker role_holder)
