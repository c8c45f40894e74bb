#include "observers/outcomes/consensus/issued_requests.hpp"

#include "observers/ledgers/consensus/short_digest.hpp"

namespace conclave {

/// The tag is never 0. It only has to tell apart the requests that one client has signed under one number.
std::uint64_t IssuedRequests::tag_of(std::uint64_t hash) {
  return hash >> 32 | 1;
}

void IssuedRequests::issue(const Event& event, const RequestIssued& issued) {
  const Name name{event.agent, issued.request};
  const auto [row, fresh] = rows_[event.agent].insert(issued.request, {event.time});
  issued_ += fresh;

  const std::uint64_t hash = digest_hash(issued.digest);
  if (row->digest_tag == tag_of(hash)) return;
  unsettled_.try_emplace(hash, Unsettled{name, event.time, issued.read_only});
  if (row->completed) return;

  const Digest before = std::exchange(open_.try_emplace(name, issued.digest).first->second, issued.digest);
  if (before == issued.digest) return;
  const auto replaced = unsettled_.find(digest_hash(before));  // A read is issued again if it has to be ordered.
  if (replaced != unsettled_.end() && replaced->second.read_only) unsettled_.erase(replaced);
}

void IssuedRequests::complete(const Name& name) {
  const auto client = rows_.find(name.first);
  Row* const row = client == rows_.end() ? nullptr : client->second.find(name.second);
  if (!row) return;
  completed_ += !row->completed;  // A client can complete a request again after a restart from disk.
  row->completed = 1;

  const auto open = open_.extract(name);
  const auto request = open ? unsettled_.find(digest_hash(open.mapped())) : unsettled_.end();
  if (request == unsettled_.end()) return;
  request->second.completed = true;
  settle_if_done(request);
}

void IssuedRequests::refuse(const Name& name) {
  const auto open = open_.extract(name);
  if (!open) return;
  refused_++;
  unsettled_.erase(digest_hash(open.mapped()));
}

std::optional<Time> IssuedRequests::execute(const Executed& executed, Time now) {
  const std::uint64_t hash = digest_hash(executed.request_digest);
  if (const auto request = unsettled_.find(hash); request != unsettled_.end()) {
    const Time issued = request->second.issued;
    request->second.executed = request->second.executed.value_or(now);
    settle_if_done(request);
    return issued;
  }

  const auto client = rows_.find(executed.client);
  const auto row = client == rows_.end() ? std::nullopt : client->second.get(executed.request);
  return row && row->digest_tag == tag_of(hash) ? std::optional(row->issued) : std::nullopt;
}

bool IssuedRequests::executed(const Digest& digest) const {
  const auto request = unsettled_.find(digest_hash(digest));
  return request != unsettled_.end() && request->second.executed.has_value();
}

void IssuedRequests::settle_if_done(ByDigest::iterator request) {
  const auto& [hash, known] = *request;
  if (!known.completed || (!known.executed && !known.read_only)) return;
  Row& row = *rows_.at(known.name.first).find(known.name.second);
  row.issued = known.issued;
  row.digest_tag = tag_of(hash);
  unsettled_.erase(request);
}

}  // namespace conclave
