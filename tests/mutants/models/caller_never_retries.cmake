# The caller forgets to send a refused call again when its backoff has passed, so the conversation stays open for ever.
set(source src/protocols/models/caller/model_caller.cpp)
replace([[case Wait::next_attempt: return begin_attempt(view, at, out);]] [[case Wait::next_attempt: return;]])
set(scenario tests/mutants/models/refused_calls.yaml)
set(checker model_progress)
