// Tasks with model calls: their conversations, and the checks of the options that owners and members have for them.
#pragma once

#include <string>
#include <vector>

#include "core/derivation.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "words/models/conversation.hpp"

namespace conclave {

class ModelCaller;
struct MemberOptions;

/// Requires an order whose task has calls with a plan. An empty `model` stands for the caller's model.
Conversation conversation_of(const HierarchyDelegate& order, const std::string& model, const ModelCaller& caller,
                             const Roster& roster);
CallsResult result_of(const TaskCalls& calls, const ConversationResult& conversation);

/// Returns the model in the profile of the member with that rank, or an empty string if it uses the group's model.
std::string profile_model(const std::vector<ProfileSection>& profiles, std::uint32_t rank);

void check_member_models(const MemberOptions& options, const Deployment& deployment, const Value& written,
                         Diagnostics& diagnostics);
void report_unused_caller(const MemberOptions& options, const Deployment& deployment, Derivation& derivation);

/// `deployment` is the owner's, and `written` is its job as the scenario has it.
void check_job_calls(const JobSection& job, const Value& written, const Group& members, const Deployment& deployment,
                     Diagnostics& diagnostics);
void report_unused_call_options(const JobSection& job, const Group& members, const NetworkEstimate& estimate,
                                Derivation& derivation);

}  // namespace conclave
