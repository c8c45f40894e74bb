# A message that must be agreed on first leaves at once.
set(source src/protocols/consensus/committed.cpp)
replace([[event.as<RequestCompleted>()]] [[event.as<RequestIssued>()]])
set(scenario scenarios/pipeline/pipeline.yaml)
set(checker commitment)
