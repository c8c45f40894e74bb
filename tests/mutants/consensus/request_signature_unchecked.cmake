# A backup takes the primary's word for what the client has asked.
set(source src/protocols/consensus/admission.cpp)
replace([[if (!service.authentic(view, request))]]
        [[if (!request)]])
set(scenario tests/mutants/consensus/inventing.yaml)
set(checker validity)
