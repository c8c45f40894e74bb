# The scale of quality ends at 1, whatever the bidders can do.
set(source src/protocols/auction/auction_options.cpp)
replace([[if (is_unbounded(options, criterion)) return kUnbounded;]]
        [[if (criterion.of != Measure::quality && is_unbounded(options, criterion)) return kUnbounded;]])
set(scenario tests/mutants/auction/auction_high_qualities.yaml)
set(checker auction_progress)
