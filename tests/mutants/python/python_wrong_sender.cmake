# A Python handler is told that each message comes from its own agent.
set(source src/python/hosting/hosted_protocol.cpp)
replace([[handler(self, message.from, context.input.object);]] [[handler(self, context.view->self, context.input.object);]])
set(scenario docs/templates/python/consensus/scenarios/unison.yaml)
set(checker progress)
