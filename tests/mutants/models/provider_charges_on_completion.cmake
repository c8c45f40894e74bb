# The provider charges its limits only when a call ends, so concurrent calls exceed them.
set(source src/protocols/models/provider/model_provider.cpp)
replace([[      limiter->charge(call.usage);
]] [[]])
replace([[limiter->close_call();]] [[limiter->charge(call.usage), limiter->close_call();]])
set(scenario scenarios/models/rate_limit.yaml)
set(checker model_limits)
