# The caller forgets to send a refused call again when its backoff has passed, so the conversation stays open for ever.
set(source src/protocols/models/caller/model_caller.cpp)
replace([[  if (at->second.call == 0) return send_call(view, at, out);]] [[  if (at->second.call == 0) return;]])
set(scenario tests/mutants/models/refused_calls.yaml)
set(checker model_progress)
