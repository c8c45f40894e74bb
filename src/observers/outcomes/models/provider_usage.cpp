#include "observers/outcomes/models/provider_usage.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/wording.hpp"
#include "observers/outcomes/values.hpp"
#include "words/models/placeholder_counted.hpp"

namespace conclave {

ProviderUsage::ProviderUsage(const RunFacts& facts) : providers_(facts) {
  for (const ProviderGroups::Entry& provider : providers_.all()) {
    for (const ModelOptions& model : provider.options.models) models_.push_back({&provider, &model});
    models_.push_back({&provider, nullptr});
  }
}

ProviderUsage::Model* ProviderUsage::find(AgentId provider, std::string_view model) {
  const auto found = std::ranges::find_if(models_, [&](const Model& entry) {
    return entry.provider->group->agents.contains(provider) && (!entry.options || entry.options->name == model);
  });
  return found == models_.end() ? nullptr : &*found;
}

void ProviderUsage::observe(const Event& event, const CallTracker& tracker) {
  const CallChange& change = tracker.change();
  const Record& record = *event.record;
  if (const auto* sent = record.as<CallSent>()) {
    Model* model = find(sent->provider, sent->model);
    if (!model) return;
    model->totals.sent++;
    model->totals.retries += sent->retry > 0;
    model->totals.fallbacks += sent->retry == 0 && sent->fallback > 0;
  } else if (const auto* ended = record.as<CallEnded>()) {
    if (change.call && !change.call->ended) on_ended(event, *ended, *change.call, tracker.model_of(*change.call));
  } else if (const auto* admitted = record.as<CallAdmitted>()) {
    if (Model* model = find(event.agent, admitted->model)) model->totals.admitted++;
  } else if (const auto* refused = record.as<CallRefused>()) {
    if (Model* model = find(event.agent, refused->model))
      model->totals.refusals.add(call_result_named(refused->reason));
  } else if (const auto* closed = record.as<CallClosed>()) {
    on_closed(event, *closed, change);
  } else if (record.as<PlaceholderCounted>()) {
    placeholders_++;
  }
}

void ProviderUsage::on_ended(const Event& event, const CallEnded& ended, const TrackedCall& call,
                             const std::string& name) {
  Model* model = find(call.provider, name);
  if (!model) return;

  const CallResult result = call_result_named(ended.result);
  model->totals.ended.add(result);
  if (result == CallResult::replied) {
    model->latencies.push_back(event.time - call.sent_at);
  } else if (call.stage == TrackedCall::Stage::replied) {
    model->totals.abandoned++;
    model->totals.abandoned_cost.add(call.billed);
  }
}

void ProviderUsage::on_closed(const Event& event, const CallClosed& closed, const CallChange& change) {
  Model* model = find(event.agent, closed.model);
  if (!model) return;
  const CallResult result = call_result_named(closed.result);
  if (!model->provider->options.bills(result)) return;

  model->totals.billed++;
  model->totals.tokens += closed.tokens;
  model->totals.cost.add(Money{closed.cost});
  if (closed.terms) {
    model->totals.cache_written += closed.terms->cache_written;
    model->totals.truncated += closed.terms->truncated ? 1 : 0;
  }

  if (result == CallResult::cancelled || (change.call && change.call->ended)) {
    model->totals.abandoned++;
    model->totals.abandoned_cost.add(Money{closed.cost});
  }
}

bool ProviderUsage::priced() const {
  return std::ranges::any_of(models_, [](const Model& model) { return model.options && model.options->prices; });
}

std::optional<double> ProviderUsage::spending_limit() const {
  double sum = 0;
  for (const ProviderGroups::Entry& provider : providers_.all()) {
    if (!provider.options.spending_limit) return std::nullopt;
    sum += provider.options.spending_limit->value() * provider.group->agents.count;
  }
  return sum;
}

CallTotals ProviderUsage::totals() const {
  CallTotals sum;
  for (const Model& model : models_) sum.add(model.totals);
  return sum;
}

DurationSummary ProviderUsage::latency() const {
  std::vector<Duration> all;
  for (const Model& model : models_) all.insert(all.end(), model.latencies.begin(), model.latencies.end());
  return if_known(DurationSummary(std::move(all)));
}

OrderedJson ProviderUsage::value() const {
  OrderedJson out = OrderedJson::object();
  for (const ProviderGroups::Entry& provider : providers_.all()) {
    CallTotals sum;
    bool any_cost = false;
    OrderedJson models = OrderedJson::object();
    for (const Model& model : models_) {
      if (model.provider != &provider) continue;
      sum.add(model.totals);
      if (!model.options) continue;
      any_cost = any_cost || has_cost(*model.options);
      OrderedJson& entry = models[model.options->name] = model.totals.value(has_cost(*model.options));
      entry["call_latency_ns"] = if_known(DurationSummary(model.latencies)).value();
    }

    OrderedJson& entry = out[provider.group->name] = sum.value(any_cost);
    entry["models"] = std::move(models);
  }
  return out;
}

std::vector<std::string> ProviderUsage::model_lines() const {
  std::vector<std::string> lines;
  for (const Model& model : models_) {
    if (!model.options || model.totals.sent == 0) continue;
    const CallTotals& totals = model.totals;
    lines.push_back(fmt::format("{} at {}: {} of {} replied, {} refused{}", model.options->name,
                                model.provider->group->name, totals.ended[CallResult::replied],
                                counted(totals.sent, "call"), totals.refusals.refusals(),
                                has_cost(*model.options) ? " · cost " + cost_text(totals.cost.value()) : ""));
  }
  if (lines.size() == 1) lines.clear();
  return lines;
}

}  // namespace conclave
