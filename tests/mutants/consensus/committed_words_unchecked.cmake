# A receiver takes the answers of replicas for any words of the sender.
set(source src/protocols/consensus/committed.cpp)
replace([[reply->subject != digest]] [[digest == Digest()]])
set(scenario scenarios/pipeline/altered_award.yaml)
set(checker commitment)
