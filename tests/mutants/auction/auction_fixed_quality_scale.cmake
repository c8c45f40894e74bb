# The scale of quality ends at 1, whatever the bidders can do.
set(source src/protocols/auction/auction_options.cpp)
replace([[scale = options.scales.quality.value_or(scale);]]
        [[scale = Factor::of(1);]])
set(scenario tests/mutants/auction/auction_high_qualities.yaml)
set(checker auction_progress)
