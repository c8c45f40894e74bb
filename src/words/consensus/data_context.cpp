#include "words/consensus/data_context.hpp"

#include <fmt/format.h>

namespace conclave {

namespace {

/// A context that refuses nothing during a step that runs within a WithoutContext.
class SuspendableContext final : public DataContext {
 public:
  explicit SuspendableContext(std::unique_ptr<DataContext> context) : context_(std::move(context)) {}
  std::string refusal(const RequestFacts& request) const override {
    return WithoutContext::any() ? std::string() : context_->refusal(request);
  }

 private:
  const std::unique_ptr<DataContext> context_;
};

DataContextCatalog::Chosen suspendable(DataContextCatalog::Chosen chosen) {
  if (!chosen.make) return chosen;
  chosen.make = [make = std::move(chosen.make)](const Deployment& deployment) -> std::unique_ptr<DataContext> {
    return std::make_unique<SuspendableContext>(make(deployment));
  };
  return chosen;
}

}  // namespace

thread_local int WithoutContext::alive_ = 0;

std::string ParamType<DataContextChoice>::name() {
  return "data context";
}
std::string ParamType<DataContextChoice>::schema() {
  return R"({"anyOf":[{"type":"string"},{"type":"object","minProperties":1,"maxProperties":1}]})";
}
std::optional<DataContextChoice> ParamType<DataContextChoice>::read(const Value& value, Diagnostics& diagnostics) {
  const bool with_options = value.is_map() && value.entries.size() == 1;
  if (!value.is_scalar() && !with_options) {
    params_detail::wrong_type(value, "a data context such as `any` or `payload_max: { bytes: 1KiB }`", diagnostics);
    return std::nullopt;
  }
  const std::string& wanted = with_options ? value.entries[0].key : value.text;
  const Location at = with_options ? value.entries[0].at : value.at;
  if (!DataContextCatalog::has(wanted)) {
    diagnostics.error(at, fmt::format("unknown data context `{}`", wanted),
                      suggestion(wanted, DataContextCatalog::names()));
    return std::nullopt;
  }
  const Value options = with_options ? value.entries[0].value : Value::map(at);
  return DataContextChoice{suspendable(DataContextCatalog::configure(wanted, options, diagnostics))};
}
Value ParamType<DataContextChoice>::write(const DataContextChoice& choice) {
  if (choice.chosen.options.entries.empty()) return Value::scalar(choice.chosen.name);
  Value written = Value::map();
  written.set(choice.chosen.name, choice.chosen.options);
  return written;
}

template class Catalog<DataContextKind>;
template struct ParamKindOf<DataContextChoice>;

}  // namespace conclave
