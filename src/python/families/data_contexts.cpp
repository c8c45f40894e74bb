// Validity predicates in Python. After an exception, which fails the run, a context refuses nothing.

#include "python/hosting/instance.hpp"
#include "words/consensus/data_context.hpp"

namespace conclave::python {

namespace {

class HostedDataContext final : public DataContext {
 public:
  HostedDataContext(const ConfigurationPtr& configuration, const Deployment& deployment)
      : instance_(configuration), roster_(deployment.roster), self_(deployment.self), seed_(deployment.seed) {}

  std::string refusal(const RequestFacts& request) const override {
    // Random numbers depend on the request alone, so that all replicas come to the same result.
    Random random(Stream(seed_, "python context").child(roster_.random_key(request.client)).child(request.number));
    Context context{.random = &random, .roster = &roster_, .self = self_};

    std::string reason;
    instance_.run(context, [&](const Object& self) {
      const Object& entry = instance_.entry().described;
      std::optional<std::string_view> name;
      std::vector<Object> facts;
      if (request.proposal) {
        name = request.proposal->name;
        const Object new_fact = entry["fact"];
        for (const ProposalFact& fact : request.proposal->facts)
          facts.push_back(new_fact(fact.name, fact.text, fact.number));
      }

      reason = entry["refusal"](self, name, facts, request.client, request.number, request.operation_bytes)
                   .as<std::string>();
    });
    return reason;
  }

 private:
  mutable Instance instance_;
  const Roster& roster_;
  const AgentId self_;
  const std::uint64_t seed_;
};

const bool registered = add_binding<DataContextKind, HostedDataContext>();

}  // namespace

}  // namespace conclave::python
