# A buyer who need not buy never does, whatever it is offered.
set(source src/protocols/auction/selling/session.cpp)
replace([[if (left[settled_task.bid].bidder == kNobody) continue;]]
        [[if (left[settled_task.bid].bidder == kNobody || !terms.must_buy) continue;]])
set(scenario tests/mutants/auction/auction_need_not_buy.yaml)
set(checker auction_awards)
