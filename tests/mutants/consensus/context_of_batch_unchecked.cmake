# A backup trusts that the leader has applied the validity predicate.
set(source src/protocols/consensus/admission.cpp)
replace([[refusal(context, batch); !reason.empty())]]
        [[refusal(context, batch); !reason.empty() && batch.requests.empty())]])
set(scenario scenarios/gallery/invalid_proposal.yaml)
set(checker external_validity)
